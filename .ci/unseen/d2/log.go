package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"path/filepath"
)

// Record is one log entry. An empty key marks the start of an epoch.
type Record struct {
	Offset int64
	Epoch  int64
	Key    string
	Value  []byte
}

// Compacted holds the latest value of each key at offsets below End.
type Compacted struct {
	End   int64
	Epoch int64 // of the record at End-1
	Data  map[string][]byte
}

// Log is a compacted prefix followed by one active segment. Every change is
// on disk when its method returns, and disk errors are fatal.
type Log struct {
	dir     string
	base    *Compacted // never modified once set
	records []Record
	file    *os.File
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func frame(v any) []byte {
	payload, err := json.Marshal(v)
	must(err)
	buf := binary.BigEndian.AppendUint32(nil, uint32(len(payload)))
	buf = binary.BigEndian.AppendUint32(buf, crc32.ChecksumIEEE(payload))
	return append(buf, payload...)
}

func unframe(data []byte, v any) (rest []byte, ok bool) {
	if len(data) < 8 {
		return nil, false
	}
	n := int(binary.BigEndian.Uint32(data))
	if n > len(data)-8 {
		return nil, false
	}
	payload := data[8 : 8+n]
	if crc32.ChecksumIEEE(payload) != binary.BigEndian.Uint32(data[4:]) {
		return nil, false
	}
	return data[8+n:], json.Unmarshal(payload, v) == nil
}

func frameRecords(records []Record) []byte {
	var buf []byte
	for _, r := range records {
		buf = append(buf, frame(r)...)
	}
	return buf
}

func syncDir(dir string) {
	d, err := os.Open(dir)
	must(err)
	must(d.Sync())
	must(d.Close())
}

func replaceFile(dir, name string, data []byte) {
	path := filepath.Join(dir, name)
	f, err := os.Create(path + ".tmp")
	must(err)
	_, err = f.Write(data)
	must(err)
	must(f.Sync())
	must(f.Close())
	must(os.Rename(path+".tmp", path))
	syncDir(dir)
}

// loadFile leaves v alone if the file does not exist.
func loadFile(dir, name string, v any) {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	must(err)
	if _, ok := unframe(data, v); !ok {
		log.Fatalf("%s is corrupt", name)
	}
}

// The segment is named after its first offset, so replacing the compacted
// file switches to the matching segment atomically.
func segmentName(start int64) string { return fmt.Sprintf("%020d.log", start) }

func OpenLog(dir string) *Log {
	l := &Log{dir: dir, base: &Compacted{}}
	loadFile(dir, "compacted", l.base)
	data, err := os.ReadFile(filepath.Join(dir, segmentName(l.Start())))
	if !errors.Is(err, os.ErrNotExist) {
		must(err)
	}
	for len(data) > 0 {
		var r Record
		rest, ok := unframe(data, &r)
		if !ok || r.Offset != l.End() {
			log.Printf("dropping %d bytes of torn log tail", len(data))
			break
		}
		l.records = append(l.records, r)
		data = rest
	}
	l.rewriteSegment()
	l.removeOldSegments()
	return l
}

func (l *Log) Start() int64           { return l.base.End }
func (l *Log) End() int64             { return l.base.End + int64(len(l.records)) }
func (l *Log) At(offset int64) Record { return l.records[offset-l.Start()] }
func (l *Log) LastEpoch() int64       { return l.epochBefore(l.End()) }

func (l *Log) epochBefore(offset int64) int64 {
	if offset == l.Start() {
		return l.base.Epoch
	}
	return l.At(offset - 1).Epoch
}

// EndOfEpoch finds the largest epoch not above the given one and the offset
// where it ends. ok is false if that has been compacted away.
func (l *Log) EndOfEpoch(epoch int64) (found, end int64, ok bool) {
	for end = l.End(); end >= l.Start(); end-- {
		if e := l.epochBefore(end); e <= epoch {
			return e, end, true
		}
	}
	return 0, 0, false
}

func (l *Log) Read(from int64, maxBytes int) []Record {
	var out []Record
	for o := from; o < l.End() && maxBytes > 0; o++ {
		r := l.At(o)
		out = append(out, r)
		maxBytes -= len(r.Key) + len(r.Value) + 64
	}
	return out
}

func (l *Log) Append(records ...Record) {
	if len(records) == 0 {
		return
	}
	_, err := l.file.Write(frameRecords(records))
	must(err)
	must(l.file.Sync())
	l.records = append(l.records, records...)
}

func (l *Log) Truncate(end int64) {
	if end < l.End() {
		l.records = l.records[:end-l.Start()]
		l.rewriteSegment()
	}
}

// Compact replaces the records below end with data, the state at that offset.
func (l *Log) Compact(end int64, data map[string][]byte) {
	tail := append([]Record(nil), l.records[end-l.Start():]...)
	l.Reset(&Compacted{End: end, Epoch: l.epochBefore(end), Data: clone(data)}, tail)
}

// Reset replaces the whole log. base must end beyond the current start.
func (l *Log) Reset(base *Compacted, tail []Record) {
	l.base, l.records = base, tail
	l.rewriteSegment()
	replaceFile(l.dir, "compacted", frame(base))
	l.removeOldSegments()
}

func (l *Log) rewriteSegment() {
	name := segmentName(l.Start())
	replaceFile(l.dir, name, frameRecords(l.records))
	if l.file != nil {
		l.file.Close()
	}
	var err error
	l.file, err = os.OpenFile(filepath.Join(l.dir, name), os.O_WRONLY|os.O_APPEND, 0)
	must(err)
}

func (l *Log) removeOldSegments() {
	entries, err := os.ReadDir(l.dir)
	must(err)
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".log" && e.Name() != segmentName(l.Start()) {
			os.Remove(filepath.Join(l.dir, e.Name()))
		}
	}
}

func clone(data map[string][]byte) map[string][]byte {
	out := make(map[string][]byte, len(data))
	for k, v := range data {
		out[k] = v
	}
	return out
}
