// Command kv is a key-value store replicated with Multi-Paxos.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	requestTimeout = 3 * time.Second
	maxValue       = 1 << 20
	forwardHeader  = "X-Forwarded-By"
)

var client = &http.Client{Transport: &http.Transport{
	DialContext:         (&net.Dialer{Timeout: rpcTimeout}).DialContext,
	MaxIdleConnsPerHost: 16,
	IdleConnTimeout:     30 * time.Second,
}}

func (n *Node) call(id int, name string, timeout time.Duration, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+n.addrs[id-1]+"/_paxos/"+name, bytes.NewReader(body))
	if err != nil {
		return err
	}
	status, data, err := send(req)
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		return fmt.Errorf("node %d: status %d", id, status)
	}
	return json.Unmarshal(data, out)
}

func send(req *http.Request) (int, []byte, error) {
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return resp.StatusCode, data, err
}

func serveRPC[Req, Resp any](w http.ResponseWriter, r *http.Request, handle func(Req) Resp) {
	var req Req
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	json.NewEncoder(w).Encode(handle(req))
}

func (n *Node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Method == http.MethodPost && r.URL.Path == "/_paxos/prepare":
		serveRPC(w, r, n.onPrepare)
	case r.Method == http.MethodPost && r.URL.Path == "/_paxos/accept":
		serveRPC(w, r, n.onAccept)
	case r.Method == http.MethodGet || r.Method == http.MethodPut:
		n.serveClient(w, r)
	default:
		http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
	}
}

func (n *Node) serveClient(w http.ResponseWriter, r *http.Request) {
	key := strings.TrimPrefix(r.URL.Path, "/")
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValue))
	if key == "" || err != nil {
		http.Error(w, "bad key or value", http.StatusBadRequest)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	for {
		n.mu.Lock()
		leader := n.leader
		n.mu.Unlock()
		switch {
		case leader == n.id:
			err = n.execute(ctx, w, r.Method, key, value)
		case leader != 0 && r.Header.Get(forwardHeader) == "":
			err = n.forward(ctx, w, r, leader, value)
		default:
			err = errNotLeader
		}
		if err == nil {
			return
		}
		// Only errNotLeader proves that a write was not proposed.
		if err != errNotLeader || ctx.Err() != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		if r.Header.Get(forwardHeader) != "" {
			http.Error(w, err.Error(), http.StatusMisdirectedRequest)
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (n *Node) execute(ctx context.Context, w http.ResponseWriter, method, key string, value []byte) error {
	if method == http.MethodPut {
		err := n.put(ctx, key, value)
		if err == nil {
			w.WriteHeader(http.StatusNoContent)
		}
		return err
	}
	value, found, err := n.get(ctx, key)
	if err != nil {
		return err
	}
	if found {
		reply(w, http.StatusOK, value)
	} else {
		reply(w, http.StatusNotFound, nil)
	}
	return nil
}

func (n *Node) forward(ctx context.Context, w http.ResponseWriter, r *http.Request, leader int, value []byte) error {
	req, err := http.NewRequestWithContext(ctx, r.Method, "http://"+n.addrs[leader-1]+r.URL.RequestURI(), bytes.NewReader(value))
	if err != nil {
		return err
	}
	req.Header.Set(forwardHeader, strconv.Itoa(n.id))
	status, data, err := send(req)
	var op *net.OpError
	if status == http.StatusMisdirectedRequest || errors.As(err, &op) && op.Op == "dial" {
		return errNotLeader
	}
	if err == nil {
		reply(w, status, data)
	}
	return err
}

func reply(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	w.Write(body)
}

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: kv ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR")
	}
	addrs := strings.Split(os.Args[2], ",")
	id, err := strconv.Atoi(os.Args[1])
	if err != nil || id < 1 || id > len(addrs) || id > 255 {
		log.Fatal("bad node id")
	}
	log.SetPrefix(fmt.Sprintf("[%d] ", id))
	rand.Seed(time.Now().UnixNano() + int64(id))
	listener, err := net.Listen("tcp", addrs[id-1])
	must(err)
	n := newNode(id, addrs, os.Args[3])
	go n.run()
	server := &http.Server{Handler: n, ReadTimeout: 30 * time.Second, IdleTimeout: time.Minute}
	log.Fatal(server.Serve(listener))
}
