// quorate's client of etcd. It sends each request to the JSON gateway of a random member.
//
//	etcd_client ADDRESS,... [serializable]
//	etcd_client ADDRESS dump
//
// With `serializable` a member answers reads from its own copy, which may be stale. `dump` prints
// that whole copy, so that quorate can compare the members.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

// The gateway wants keys and values in base64, which is how Go encodes a []byte.
type object = map[string]any

// The gateway leaves out what is false or empty.
type response struct {
	Kvs       []keyValue
	Succeeded bool
	Error     string
}

type keyValue struct {
	Key, Value []byte
	Revision   string `json:"mod_revision"`
}

func post(address, method string, request object) (response, error) {
	var result response
	body, err := json.Marshal(request)
	if err != nil {
		return result, err
	}
	url := "http://" + address + ":2379/v3/kv/" + method
	reply, err := http.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	defer reply.Body.Close()
	err = json.NewDecoder(reply.Body).Decode(&result)
	if reply.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %q", reply.Status, result.Error)
	}
	return result, err
}

// A change has failed for certain only if it was never sent. After any error of etcd, such as
// "request timed out" or "leader changed", it may still be in a log and be committed later.
// net/http sends a POST again only if none of it was written, so that hides no earlier attempt.
func outcomeOfChange(err error) string {
	var failure *net.OpError
	switch {
	case err == nil:
		return "ok"
	case errors.As(err, &failure) && failure.Op == "dial":
		return "fail " + err.Error()
	default:
		return "unknown " + err.Error()
	}
}

func answer(address string, words []string, serializable bool) string {
	key, last := []byte(words[1]), []byte(words[len(words)-1])
	put := object{"key": key, "value": last}
	switch words[0] {
	case "write":
		_, err := post(address, "put", put)
		return outcomeOfChange(err)
	case "cas":
		compare := object{"key": key, "target": "VALUE", "result": "EQUAL", "value": []byte(words[2])}
		result, err := post(address, "txn",
			object{"compare": []object{compare}, "success": []object{{"request_put": put}}})
		if err == nil && !result.Succeeded {
			return "no"
		}
		return outcomeOfChange(err)
	default:
		result, err := post(address, "range", object{"key": key, "serializable": serializable})
		if err != nil {
			return "fail " + err.Error() // a read changes nothing
		}
		if len(result.Kvs) == 0 {
			return "ok"
		}
		return "ok " + string(result.Kvs[0].Value)
	}
}

func dump(address string) {
	all := []byte{0} // as both ends of a range, this stands for every key
	result, err := post(address, "range", object{"key": all, "range_end": all, "serializable": true})
	if err != nil {
		log.Fatal(err)
	}
	for _, kv := range result.Kvs {
		fmt.Printf("%s: revision %s, crc %08x\n", kv.Key, kv.Revision, crc32.ChecksumIEEE(kv.Value))
	}
}

func main() {
	if len(os.Args) > 2 && os.Args[2] == "dump" {
		dump(os.Args[1])
		return
	}
	addresses := strings.Split(os.Args[1], ",")
	serializable := len(os.Args) > 2 && os.Args[2] == "serializable"
	var random *rand.Rand
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		if random == nil { // not sooner: many starts share what is done before the first read
			random = rand.New(rand.NewSource(time.Now().UnixNano()))
		}
		address := addresses[random.Intn(len(addresses))]
		fmt.Println(answer(address, strings.Split(requests.Text(), " "), serializable))
	}
}
