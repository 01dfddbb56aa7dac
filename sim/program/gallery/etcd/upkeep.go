// A client and an operator's tool for etcd's JSON gateway.
//
//	upkeep client|hash|compact|defrag ADDRESS
//	upkeep add|promote|remove|transfer ADDRESS SUBJECT
//	upkeep join ADDRESS SEED,SEED,... ETCD
package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"
)

type object = map[string]any

type response struct {
	Header struct{ Revision string }
	Kvs    []struct {
		Key, Value  []byte
		ModRevision string `json:"mod_revision"`
	}
	Members []struct {
		ID       string
		PeerURLs []string
	}
	Succeeded bool
	Error     string
}

func post(address, method string, request object) (result response, err error) {
	body, _ := json.Marshal(request)
	url := "http://" + address + ":2379/v3/" + method
	reply, err := http.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return
	}
	defer reply.Body.Close()
	err = json.NewDecoder(reply.Body).Decode(&result)
	if reply.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %q", reply.Status, result.Error)
	}
	return
}

// answer carries out one request of quorate's.
func answer(address string, words []string) string {
	key := []byte(words[1])
	put := object{"key": key, "value": []byte(words[len(words)-1])}
	var r response
	var err error
	switch words[0] {
	case "write":
		_, err = post(address, "kv/put", put)
	case "delete":
		_, err = post(address, "kv/deleterange", object{"key": key})
	case "cas":
		compare := object{"key": key, "target": "VALUE", "result": "EQUAL", "value": []byte(words[2])}
		swap := object{"compare": []object{compare}, "success": []object{{"request_put": put}}}
		if r, err = post(address, "kv/txn", swap); err == nil && !r.Succeeded {
			return "no"
		}
	default:
		if r, err = post(address, "kv/range", object{"key": key}); err != nil {
			return "fail " + err.Error()
		} else if len(r.Kvs) > 0 {
			return "ok " + string(r.Kvs[0].Value)
		}
	}
	var failure *net.OpError
	if err == nil {
		return "ok"
	} else if errors.As(err, &failure) && failure.Op == "dial" {
		return "fail " + err.Error()
	}
	return "unknown " + err.Error()
}

func peer(address string) string { return "http://" + address + ":2380" }

// join becomes etcd. A member without a log first asks the seeds who is in the cluster.
func join(me string, seeds []string, etcd string) {
	cluster := me + "=" + peer(me)
	_, err := os.Stat("etcd/member/wal")
	known := err == nil
	http.DefaultClient.Timeout = time.Second
	for i := 0; !known; i++ {
		if i == len(seeds) {
			log.Fatal("not a member yet")
		}
		r, _ := post(seeds[i], "cluster/member/list", object{})
		var all []string
		for _, m := range r.Members {
			url := m.PeerURLs[0]
			name := strings.TrimSuffix(strings.TrimPrefix(url, "http://"), ":2380")
			all = append(all, name+"="+url)
			known = known || url == peer(me)
		}
		cluster = strings.Join(all, ",")
	}
	common, _ := os.ReadFile("etcd.yaml")
	head, _, _ := strings.Cut(string(common), "initial-cluster:")
	settings := head + "initial-cluster-state: existing\ninitial-cluster: " + cluster + "\n"
	const file = "/dev/shm/join.yaml"
	if err := os.WriteFile(file, []byte(settings), 0o644); err != nil {
		log.Fatal(err)
	}
	log.Fatal(syscall.Exec(etcd, []string{etcd, "--config-file", file}, os.Environ()))
}

func main() {
	verb, address := os.Args[1], os.Args[2]
	if verb == "client" {
		requests := bufio.NewScanner(os.Stdin)
		for requests.Buffer(nil, 1<<20); requests.Scan(); {
			fmt.Println(answer(address, strings.Split(requests.Text(), " ")))
		}
		return
	}
	http.DefaultClient.Timeout = 5 * time.Second
	ask := func(method string, request object) response {
		r, err := post(address, method, request)
		if err != nil {
			log.Fatal(err)
		}
		return r
	}
	subject := func() string {
		for _, m := range ask("cluster/member/list", object{}).Members {
			if m.PeerURLs[0] == peer(os.Args[3]) {
				return m.ID
			}
		}
		log.Fatal("no such member")
		return ""
	}
	switch verb {
	case "join":
		join(address, strings.Split(os.Args[3], ","), os.Args[4])
	case "hash":
		r := ask("kv/range", object{"key": []byte{0}, "range_end": []byte{0}, "serializable": true})
		all, _ := json.Marshal(r.Kvs)
		fmt.Printf("revision %s, %d keys, %.8x\n", r.Header.Revision, len(r.Kvs), sha256.Sum256(all))
	case "compact":
		status := ask("maintenance/status", object{})
		ask("kv/compaction", object{"revision": status.Header.Revision})
	case "defrag":
		ask("maintenance/defragment", object{})
	case "add":
		ask("cluster/member/add", object{"peerURLs": []string{peer(os.Args[3])}, "isLearner": true})
	case "promote", "remove":
		ask("cluster/member/"+verb, object{"ID": subject()})
	case "transfer":
		ask("maintenance/transfer-leadership", object{"targetID": subject()})
	}
}
