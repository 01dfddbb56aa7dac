// pullkv is a replicated key-value store on a Kafka-style log.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const (
	requestTimeout  = 4 * time.Second
	maxValue        = 1 << 20
	forwardedHeader = "X-Forwarded-By"
)

// BUGS is a comma-separated list of the original bugs that are switched on.
func bug(name string) bool { return strings.Contains(","+os.Getenv("BUGS")+",", ","+name+",") }

var (
	bugFetchDeadline = bug("fetch_deadline")
	bugStalePool     = bug("stale_pool")
)

var client = &http.Client{Transport: &http.Transport{
	DialContext:         (&net.Dialer{Timeout: rpcTimeout}).DialContext,
	MaxIdleConnsPerHost: 32,
	IdleConnTimeout:     30 * time.Second,
}}

// call makes one RPC. It must be used without n.mu.
func (n *Node) call(ctx context.Context, id int, name string, timeout time.Duration, in, out any) error {
	var cancel context.CancelFunc
	var progress func()
	if fetch, ok := in.(FetchRequest); ok && !bugFetchDeadline {
		// A long answer may take any time while it keeps arriving, and shows that the leader lives.
		ctx, cancel = context.WithCancel(ctx)
		timer := time.AfterFunc(timeout, cancel)
		defer timer.Stop()
		received := time.Now()
		progress = func() {
			timer.Reset(timeout)
			if time.Since(received) > 2*fetchMaxWait {
				n.stillFetching(fetch.Header)
			}
		}
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
			GotFirstResponseByte: func() { received = time.Now() },
		})
	} else {
		ctx, cancel = context.WithTimeout(ctx, timeout)
	}
	defer cancel()
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost,
		"http://"+n.addrs[id-1]+"/quorum/"+name, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if !bugStalePool {
		// These RPCs may be repeated, so let the transport retry when a pooled connection is dead.
		req.Header["Idempotency-Key"] = nil
	}
	status, body, err := roundTrip(req, progress)
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		return fmt.Errorf("%s: status %d", name, status)
	}
	return json.Unmarshal(body, out)
}

type progressReader struct {
	io.Reader
	progress func()
}

func (r progressReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if n > 0 && r.progress != nil {
		r.progress()
	}
	return n, err
}

func roundTrip(req *http.Request, progress func()) (int, []byte, error) {
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(progressReader{resp.Body, progress})
	return resp.StatusCode, body, err
}

func serveRPC[In, Out any](w http.ResponseWriter, r *http.Request, handle func(context.Context, In) Out) {
	var in In
	if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	json.NewEncoder(w).Encode(handle(r.Context(), in))
}

func (n *Node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Method == http.MethodGet || r.Method == http.MethodPut:
		n.serveClient(w, r)
	case r.Method == http.MethodPost && r.URL.Path == "/quorum/vote":
		serveRPC(w, r, n.Vote)
	case r.Method == http.MethodPost && r.URL.Path == "/quorum/begin":
		serveRPC(w, r, n.BeginEpoch)
	case r.Method == http.MethodPost && r.URL.Path == "/quorum/fetch":
		serveRPC(w, r, n.Fetch)
	default:
		http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
	}
}

func (n *Node) serveClient(w http.ResponseWriter, r *http.Request) {
	// Keys are kept escaped, so that any bytes survive JSON.
	key := url.PathEscape(strings.TrimPrefix(r.URL.Path, "/"))
	if key == "" {
		http.Error(w, "missing key", http.StatusBadRequest)
		return
	}
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValue))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	forwarded := r.Header.Get(forwardedHeader) != ""
	for ; ctx.Err() == nil; time.Sleep(retryBackoff) {
		status, body := n.local(ctx, r.Method, key, value)
		if status == http.StatusMisdirectedRequest && !forwarded {
			status, body = n.forward(ctx, r.Method, key, value)
		}
		if status != http.StatusMisdirectedRequest || forwarded {
			w.Header().Set("Content-Type", "application/octet-stream")
			w.WriteHeader(status)
			w.Write(body)
			return
		}
	}
	http.Error(w, "no leader", http.StatusServiceUnavailable)
}

// local and forward give 421 when nothing was done and a retry is safe.
func (n *Node) local(ctx context.Context, method, key string, value []byte) (int, []byte) {
	var err error
	if method == http.MethodPut {
		if err = n.Put(ctx, key, value); err == nil {
			return http.StatusNoContent, nil
		}
	} else {
		var found bool
		if value, found, err = n.Get(ctx, key); found {
			return http.StatusOK, value
		} else if err == nil {
			return http.StatusNotFound, nil
		}
	}
	switch err {
	case errNotLeader:
		return http.StatusMisdirectedRequest, nil
	case errUnknown:
		return http.StatusGatewayTimeout, []byte(err.Error())
	}
	return http.StatusServiceUnavailable, []byte(err.Error())
}

func (n *Node) forward(ctx context.Context, method, key string, value []byte) (int, []byte) {
	leader := n.Leader()
	if !n.isPeer(leader) {
		return http.StatusMisdirectedRequest, nil
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://"+n.addrs[leader-1]+"/"+key, bytes.NewReader(value))
	if err != nil {
		return http.StatusBadRequest, []byte(err.Error())
	}
	req.Header.Set(forwardedHeader, strconv.Itoa(n.id))
	status, body, err := roundTrip(req, nil)
	if err == nil {
		return status, body
	}
	var op *net.OpError
	if method == http.MethodGet || errors.As(err, &op) && op.Op == "dial" {
		return http.StatusMisdirectedRequest, nil
	}
	return http.StatusGatewayTimeout, []byte(errUnknown.Error())
}

func main() {
	if len(os.Args) != 4 {
		log.Fatalf("usage: %s ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR", os.Args[0])
	}
	addrs, dir := strings.Split(os.Args[2], ","), filepath.Clean(os.Args[3])
	id, err := strconv.Atoi(os.Args[1])
	if err != nil || id < 1 || id > len(addrs) {
		log.Fatalf("bad node id %q", os.Args[1])
	}
	log.SetPrefix(fmt.Sprintf("node %d: ", id))
	must(os.MkdirAll(dir, 0o755))
	syncDir(filepath.Dir(dir))

	listener, err := net.Listen("tcp", addrs[id-1])
	must(err)
	n := NewNode(id, addrs, dir)
	go n.tickLoop()
	go n.fetchLoop()
	server := &http.Server{Handler: n, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	log.Fatal(server.Serve(listener))
}
