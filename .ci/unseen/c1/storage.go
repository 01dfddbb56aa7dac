package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"log"
	"os"
	"path/filepath"
)

// Command is one state machine operation. An empty key is a no-op.
type Command struct {
	Key   []byte `json:"k,omitempty"`
	Value []byte `json:"v,omitempty"`
}

// Entry is a command accepted for a slot under a ballot.
type Entry struct {
	Slot   uint64  `json:"s"`
	Ballot uint64  `json:"b"`
	Cmd    Command `json:"c"`
}

// Snapshot is the state after applying every slot up to Slot.
type Snapshot struct {
	Slot  uint64
	Pairs []Command
}

// Record is one atomic addition to the write-ahead log.
type Record struct {
	Promised uint64  `json:"p"`
	Entries  []Entry `json:"e,omitempty"`
}

// Storage owns the data directory. Any I/O error is fatal.
type Storage struct {
	dir string
	wal *os.File
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// frame encodes v as length, checksum, JSON.
func frame(v any) []byte {
	body, err := json.Marshal(v)
	must(err)
	out := make([]byte, 8, 8+len(body))
	binary.LittleEndian.PutUint32(out, uint32(len(body)))
	binary.LittleEndian.PutUint32(out[4:], crc32.ChecksumIEEE(body))
	return append(out, body...)
}

// unframe decodes one frame into v and returns its size, or 0 if it is bad.
func unframe(data []byte, v any) int {
	if len(data) < 8 {
		return 0
	}
	size := int(binary.LittleEndian.Uint32(data))
	if size == 0 || size > len(data)-8 {
		return 0
	}
	body := data[8 : 8+size]
	if crc32.ChecksumIEEE(body) != binary.LittleEndian.Uint32(data[4:]) || json.Unmarshal(body, v) != nil {
		return 0
	}
	return 8 + size
}

func syncDir(dir string) {
	d, err := os.Open(dir)
	must(err)
	must(d.Sync())
	must(d.Close())
}

func openStorage(dir string) (*Storage, Snapshot, []Record) {
	must(os.MkdirAll(dir, 0o755))
	syncDir(filepath.Dir(filepath.Clean(dir)))
	s := &Storage{dir: dir}

	var snap Snapshot
	data, err := os.ReadFile(filepath.Join(dir, "snapshot"))
	if !errors.Is(err, os.ErrNotExist) {
		must(err)
		if unframe(data, &snap) == 0 {
			log.Fatal("snapshot is corrupt")
		}
	}

	s.openWAL()
	data, err = os.ReadFile(s.wal.Name())
	must(err)
	var records []Record
	off := 0
	for {
		var r Record
		size := unframe(data[off:], &r)
		if size == 0 {
			break
		}
		records = append(records, r)
		off += size
	}
	if off < len(data) {
		log.Printf("dropping %d bytes of torn log tail", len(data)-off)
		must(s.wal.Truncate(int64(off)))
	}
	if !bugUnsyncedRecovery {
		// After a failed sync, what was just read may be in the page cache only,
		// and no further sync writes it.
		s.replace("wal", data[:off])
		must(s.wal.Close())
		s.openWAL()
	}
	must(s.wal.Sync())
	syncDir(dir)
	return s, snap, records
}

func (s *Storage) openWAL() {
	f, err := os.OpenFile(filepath.Join(s.dir, "wal"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	s.wal = f
}

func (s *Storage) append(r Record) {
	_, err := s.wal.Write(frame(r))
	must(err)
	must(s.wal.Sync())
}

func (s *Storage) replace(name string, data []byte) {
	path := filepath.Join(s.dir, name)
	f, err := os.Create(path + ".tmp")
	must(err)
	_, err = f.Write(data)
	must(err)
	must(f.Sync())
	must(f.Close())
	must(os.Rename(path+".tmp", path))
	syncDir(s.dir)
}

// compact stores a snapshot, then replaces the log by what is left after it.
func (s *Storage) compact(snap *Snapshot, rest Record) {
	s.replace("snapshot", frame(snap))
	s.replace("wal", frame(rest))
	must(s.wal.Close())
	s.openWAL()
}
