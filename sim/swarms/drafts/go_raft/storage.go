package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"log"
	"os"
	"path/filepath"
)

type Entry struct {
	Index   int
	Term    int
	Op      string            // put, get, noop, config
	Key     string            `json:",omitempty"`
	Value   string            `json:",omitempty"`
	Members map[string]string `json:",omitempty"`
}

type Snapshot struct {
	Index   int
	Term    int
	Members map[string]string
	Data    map[string]string
}

type Meta struct {
	Term     int
	VotedFor string
}

type Storage struct {
	dir string
	f   *os.File
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s *Storage) writeAtomic(name string, data []byte) {
	path := filepath.Join(s.dir, name)
	f, err := os.Create(path + ".tmp")
	must(err)
	_, err = f.Write(data)
	must(err)
	must(f.Sync())
	must(f.Close())
	must(os.Rename(path+".tmp", path))
	d, err := os.Open(s.dir)
	must(err)
	must(d.Sync())
	d.Close()
}

func (s *Storage) save(name string, v any) {
	b, _ := json.Marshal(v)
	s.writeAtomic(name, b)
}

func (s *Storage) load(name string, v any) bool {
	b, err := os.ReadFile(filepath.Join(s.dir, name))
	if os.IsNotExist(err) {
		return false
	}
	must(err)
	must(json.Unmarshal(b, v))
	return true
}

func encode(es []Entry) []byte {
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	for _, e := range es {
		enc.Encode(e)
	}
	return buf.Bytes()
}

func (s *Storage) appendLog(es []Entry) {
	_, err := s.f.Write(encode(es))
	must(err)
	must(s.f.Sync())
}

func (s *Storage) rewriteLog(es []Entry) {
	if s.f != nil {
		s.f.Close()
	}
	s.writeAtomic("log", encode(es))
	f, err := os.OpenFile(filepath.Join(s.dir, "log"), os.O_WRONLY|os.O_APPEND, 0644)
	must(err)
	s.f = f
}

// loadLog returns the entries after the given index; a torn tail is dropped.
func (s *Storage) loadLog(after int) []Entry {
	var es []Entry
	if f, err := os.Open(filepath.Join(s.dir, "log")); err == nil {
		sc := bufio.NewScanner(f)
		sc.Buffer(nil, 16<<20)
		for sc.Scan() {
			var e Entry
			if json.Unmarshal(sc.Bytes(), &e) != nil {
				break
			}
			if e.Index > after {
				es = append(es, e)
			}
		}
		f.Close()
	}
	s.rewriteLog(es)
	return es
}
