// A key-value store on Raft.
// A model-written first draft. The variable BUGS takes back the fixes that bugs.tsv lists.
//
//	PUT /kv/KEY, GET /kv/KEY
//	GET /admin/members, PUT /admin/members/ID (body: address), DELETE /admin/members/ID
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"strings"
	"time"
)

// undo reports whether the fix of that name is taken back.
func undo(name string) bool {
	return strings.Contains(","+os.Getenv("BUGS")+",", ","+name+",")
}

var fwdClient = &http.Client{Timeout: 1500 * time.Millisecond}

// lead returns true, with the lock held, if this node leads; otherwise it forwards the request.
func (r *Raft) lead(w http.ResponseWriter, q *http.Request, body []byte) bool {
	r.mu.Lock()
	if r.role == leader {
		return true
	}
	addr := r.leaderAddr
	r.mu.Unlock()
	if addr == "" || q.Header.Get("X-Forwarded") != "" {
		http.Error(w, "no leader", 503)
		return false
	}
	f, _ := http.NewRequest(q.Method, "http://"+addr+q.URL.RequestURI(), bytes.NewReader(body))
	f.Header.Set("X-Forwarded", r.id)
	resp, err := fwdClient.Do(f)
	if err != nil {
		http.Error(w, "forwarding failed", 504)
		return false
	}
	defer resp.Body.Close()
	if undo("forward_cut") {
		w.WriteHeader(resp.StatusCode)
		io.Copy(w, resp.Body)
		return false
	}
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		http.Error(w, "forwarding failed", 504)
		return false
	}
	w.WriteHeader(resp.StatusCode)
	w.Write(answer)
	return false
}

func wait(w http.ResponseWriter, ch chan result) (res result) {
	select {
	case res = <-ch:
		if !res.ok {
			http.Error(w, "lost leadership", 503)
		}
	case <-time.After(time.Second):
		http.Error(w, "timeout", 504)
	}
	return
}

func (r *Raft) serveKV(w http.ResponseWriter, q *http.Request) {
	body, err := io.ReadAll(q.Body)
	if err != nil || q.Method != "GET" && q.Method != "PUT" {
		http.Error(w, "bad request", 400)
		return
	}
	if !r.lead(w, q, body) {
		return
	}
	ch := r.propose(Entry{Op: strings.ToLower(q.Method), Key: q.URL.Path[4:], Value: string(body)})
	r.mu.Unlock()
	if res := wait(w, ch); res.ok && q.Method == "GET" {
		if res.found {
			io.WriteString(w, res.value)
		} else {
			http.Error(w, "not found", 404)
		}
	}
}

func (r *Raft) serveMembers(w http.ResponseWriter, q *http.Request) {
	body, _ := io.ReadAll(q.Body)
	if !r.lead(w, q, body) {
		return
	}
	cur, ci := r.configAt(r.last())
	if q.Method == "GET" {
		r.mu.Unlock()
		json.NewEncoder(w).Encode(cur)
		return
	}
	if ci > r.commit || r.termAt(r.commit) != r.meta.Term {
		r.mu.Unlock()
		http.Error(w, "a change is in progress", 409)
		return
	}
	id := strings.TrimPrefix(q.URL.Path, "/admin/members/")
	m := clone(cur)
	if q.Method == "PUT" && len(body) > 0 {
		m[id] = strings.TrimSpace(string(body))
	} else if q.Method == "DELETE" && len(m) > 1 {
		delete(m, id)
	} else {
		r.mu.Unlock()
		http.Error(w, "bad request", 400)
		return
	}
	log.Printf("changing members to %v", m)
	ch := r.propose(Entry{Op: "config", Members: m})
	r.mu.Unlock()
	wait(w, ch)
}

func rpc[T any](f func(T) Reply) http.HandlerFunc {
	return func(w http.ResponseWriter, q *http.Request) {
		var req T
		if json.NewDecoder(q.Body).Decode(&req) != nil {
			http.Error(w, "bad request", 400)
			return
		}
		json.NewEncoder(w).Encode(f(req))
	}
}

func main() {
	id := flag.String("id", "", "this node's name")
	addr := flag.String("addr", "", "address to listen on")
	dir := flag.String("dir", "", "data directory")
	peers := flag.String("peers", "", "first members: id=addr,... (a node not listed is a spare)")
	flag.Parse()
	rand.Seed(time.Now().UnixNano() + int64(os.Getpid()))
	must(os.MkdirAll(*dir, 0755))
	r := &Raft{id: *id, addr: *addr, st: &Storage{dir: *dir},
		busy: map[string]bool{}, waiters: map[int]waiter{}}
	r.st.load("meta", &r.meta)
	if !r.st.load("snapshot", &r.snap) {
		r.snap.Members = map[string]string{}
		for _, p := range strings.Split(*peers, ",") {
			if k, v, ok := strings.Cut(p, "="); ok {
				r.snap.Members[k] = v
			}
		}
	}
	r.log = r.st.loadLog(r.snap.Index)
	r.data = clone(r.snap.Data)
	r.commit, r.applied = r.snap.Index, r.snap.Index
	r.resetTimer()
	log.Printf("started: term %d, snapshot %d, last %d", r.meta.Term, r.snap.Index, r.last())
	go r.run()
	http.HandleFunc("/kv/", r.serveKV)
	http.HandleFunc("/admin/members", r.serveMembers)
	http.HandleFunc("/admin/members/", r.serveMembers)
	http.HandleFunc("/raft/vote", rpc(r.onVote))
	http.HandleFunc("/raft/append", rpc(r.onAppend))
	log.Fatal(http.ListenAndServe(*addr, nil))
}
