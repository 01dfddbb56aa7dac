// The log file: its format's number, two marks, and a frame for each record.
//
// A mark is the offset up to which the file is durable. It tells a torn tail, which is cut off,
// from damage to records that the node has acknowledged, with which it must not start. The marks
// are overwritten in turn, so that a power loss spares one.

package main

import (
	"bytes"
	"encoding/binary"
	"log"
	"os"
	"syscall"
)

const logName = "log"
const markBytes = frameHeadBytes + 8
const firstRecord = 1 + 2*markBytes

type logFile struct {
	file     *os.File
	format   format
	end      int64
	nextMark int64 // 0 or 1
}

// createLog replaces the log by one with these records.
func createLog(f format, records ...[]byte) *logFile {
	var frames []byte
	for _, record := range records {
		frames = f.appendFrame(frames, record)
	}
	l := &logFile{format: f, end: int64(firstRecord + len(frames))}
	l.file = replaceFile(logName, bytes.Join([][]byte{{byte(f)}, l.mark(), l.mark(), frames}, nil))
	return l
}

// dropCachedLog makes reads show what the disk has. After a failed sync, the page cache may have
// bytes that will never reach the disk.
func dropCachedLog() {
	const dontNeed = 4 // POSIX_FADV_DONTNEED
	file, err := os.Open(logName)
	check(err)
	defer file.Close()
	if _, _, errno := syscall.Syscall6(syscall.SYS_FADVISE64, file.Fd(), 0, 0, dontNeed, 0, 0); errno != 0 {
		check(errno)
	}
}

// openLog returns the log and its records, all of which are durable then.
func openLog(newest format) (l *logFile, records [][]byte) {
	dropCachedLog()
	data, err := os.ReadFile(logName)
	check(err)
	if len(data) < firstRecord {
		log.Fatal("the log has lost its head")
	}
	l = &logFile{format: format(data[0]), end: firstRecord}
	if l.format > newest {
		log.Fatalf("the log has the unknown format %d", l.format)
	} else if bug("misreads_old_log") {
		l.format = newest
	}
	durable := int64(0)
	for i := int64(0); i < 2; i++ {
		mark, err := l.format.readFrame(bytes.NewReader(data[1+i*markBytes:][:markBytes]))
		if err == nil && int64(binary.BigEndian.Uint64(mark)) > durable {
			durable, l.nextMark = int64(binary.BigEndian.Uint64(mark)), 1-i
		}
	}
	for rest := bytes.NewReader(data[firstRecord:]); ; {
		record, err := l.format.readFrame(rest)
		if err != nil {
			break
		}
		records, l.end = append(records, record), int64(len(data)-rest.Len())
	}
	if durable == 0 || l.end < durable && !bug("cuts_damaged_log") {
		log.Fatalf("the log is damaged at offset %d", l.end)
	}
	l.file, err = os.OpenFile(logName, os.O_WRONLY, 0)
	check(err)
	if bug("keeps_torn_tail") {
		l.end = int64(len(data))
	}
	if l.end < int64(len(data)) {
		log.Printf("cutting off a torn tail at offset %d", l.end)
		check(l.file.Truncate(l.end))
	}
	l.sync() // a process that was killed may have left records, or names, that are not durable
	syncFolder()
	return l, records
}

// append returns when the record is durable.
func (l *logFile) append(record []byte) {
	written, err := l.file.WriteAt(l.format.appendFrame(nil, record), l.end)
	if err != nil && bug("ignores_write_error") {
		return
	}
	check(err)
	l.end += int64(written)
	l.sync()
}

func (l *logFile) sync() {
	check(syscall.Fdatasync(int(l.file.Fd())))
	_, err := l.file.WriteAt(l.mark(), 1+l.nextMark*markBytes)
	check(err)
	check(syscall.Fdatasync(int(l.file.Fd())))
	l.nextMark = 1 - l.nextMark
}

func (l *logFile) mark() []byte {
	return l.format.appendFrame(nil, binary.BigEndian.AppendUint64(nil, uint64(l.end)))
}

// replaceFile is atomic and durable. It returns the new file, still open.
func replaceFile(name string, data []byte) *os.File {
	file, err := os.Create(name + ".new")
	check(err)
	_, err = file.Write(data)
	check(err)
	check(file.Sync())
	check(os.Rename(name+".new", name))
	syncFolder()
	return file
}

func syncFolder() {
	folder, err := os.Open(".")
	check(err)
	check(folder.Sync())
	check(folder.Close())
}
