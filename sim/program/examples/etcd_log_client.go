// quorate's client of etcd, for the workload `log`. It talks to the JSON gateway of one member.
//
//	etcd_log_client ADDRESS
//
// A topic is a key, and the revision of a put is its offset. Polls read from a watch on that key,
// which stays open as long as each poll continues the one before.
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

// The gateway wants keys and values in base64, which is how Go encodes a []byte.
type object = map[string]any

type entry struct {
	Revision int64 `json:"mod_revision,string"`
	Value    []byte
}

type watch struct {
	entries chan entry // closed when the watch has ended
	cancel  func()
	next    int64 // the offset of the poll that continues it
}

var watches = map[string]*watch{} // by topic

func post(ctx context.Context, method string, request object) (io.ReadCloser, error) {
	body, _ := json.Marshal(request)
	url := "http://" + os.Args[1] + ":2379/v3/" + method
	call, _ := http.NewRequestWithContext(ctx, "POST", url, bytes.NewReader(body))
	reply, err := http.DefaultClient.Do(call)
	if err != nil {
		return nil, err
	}
	if reply.StatusCode != http.StatusOK {
		reply.Body.Close()
		return nil, errors.New(reply.Status)
	}
	return reply.Body, nil
}

// A put has failed for certain only if it was never sent.
func send(topic, value string) string {
	var result struct{ Header struct{ Revision string } }
	body, err := post(context.Background(), "kv/put",
		object{"key": []byte(topic), "value": []byte(value)})
	if err == nil {
		defer body.Close()
		err = json.NewDecoder(body).Decode(&result)
	}
	var failure *net.OpError
	switch {
	case err == nil:
		return "ok " + result.Header.Revision
	case errors.As(err, &failure) && failure.Op == "dial":
		return "fail " + err.Error()
	default:
		return "unknown " + err.Error()
	}
}

func follow(ctx context.Context, topic string, from int64, entries chan<- entry) {
	defer close(entries)
	if from == 0 { // to etcd that means "from now on"
		from = 1
	}
	body, err := post(ctx, "watch",
		object{"create_request": object{"key": []byte(topic), "start_revision": from}})
	if err != nil {
		return
	}
	defer body.Close()
	for decoder := json.NewDecoder(body); ; {
		var message struct {
			Result *struct {
				Events   []struct{ Kv entry }
				Canceled bool
			}
		}
		if decoder.Decode(&message) != nil || message.Result == nil || message.Result.Canceled {
			return
		}
		for _, event := range message.Result.Events {
			select {
			case entries <- event.Kv:
			case <-ctx.Done():
				return
			}
		}
	}
}

func poll(topic string, from int64) string {
	open, patience := watches[topic], time.Millisecond
	if open == nil || open.next != from {
		if open != nil {
			open.cancel()
		}
		ctx, cancel := context.WithCancel(context.Background())
		open = &watch{make(chan entry), cancel, from}
		watches[topic] = open
		go follow(ctx, topic, from, open.entries)
		patience = 200 * time.Millisecond // etcd looks after new watches every 100 ms
	}
	for answer := "ok"; ; patience = time.Millisecond {
		select {
		case one, isOpen := <-open.entries:
			if !isOpen {
				delete(watches, topic)
				return "fail the watch has ended"
			}
			answer += fmt.Sprintf(" %d:%s", one.Revision, one.Value)
			open.next = one.Revision + 1
		case <-time.After(patience):
			return answer
		}
	}
}

func main() {
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		if words := strings.Fields(requests.Text()); words[0] == "send" {
			fmt.Println(send(words[1], words[2]))
		} else {
			from, _ := strconv.ParseInt(words[2], 10, 64)
			fmt.Println(poll(words[1], from))
		}
	}
}
