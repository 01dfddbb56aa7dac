module paxoskv

go 1.19
