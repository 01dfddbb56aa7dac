module pullkv

go 1.19
