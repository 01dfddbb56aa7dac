package main

import (
	"os"
	"strings"
)

// The variable BUGS lists the bugs that are on; see bugs.tsv.
var (
	bugUnsyncedRecovery = bug("unsynced_recovery")
	bugBatchTimeout     = bug("batch_timeout")
)

func bug(name string) bool {
	return strings.Contains(","+os.Getenv("BUGS")+",", ","+name+",")
}
