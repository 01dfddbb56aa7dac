// A leaderless key-value store: majority reads and writes, versions, read repair.
// A model-written first draft. The variable BUGS takes back the fixes that bugs.tsv lists.
//
// usage: server ID DATA_DIR CLIENT_PORT PEER0_ADDR PEER1_ADDR PEER2_ADDR
use std::collections::HashMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::os::unix::io::AsRawFd;
use std::path::PathBuf;
use std::sync::{mpsc, Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

const RPC_TIMEOUT: Duration = Duration::from_millis(400);
const COMPACT_MIN: usize = 64;
const MAX_FRAME: usize = 16 << 20;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
struct Version {
    counter: u64,
    node: u32,
}

#[derive(Clone, Default)]
struct Item {
    version: Version,
    value: Vec<u8>,
}

fn undo(name: &str) -> bool {
    std::env::var("BUGS").map_or(false, |v| v.split(',').any(|n| n == name))
}

extern "C" {
    fn posix_fadvise(fd: i32, offset: i64, len: i64, advice: i32) -> i32;
}
const POSIX_FADV_DONTNEED: i32 = 4;

// ---------- encoding ----------

fn crc32(data: &[u8]) -> u32 {
    let mut crc = !0u32;
    for &b in data {
        crc ^= b as u32;
        for _ in 0..8 {
            crc = if crc & 1 != 0 {
                (crc >> 1) ^ 0xEDB8_8320
            } else {
                crc >> 1
            };
        }
    }
    !crc
}

fn u32_at(b: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_le_bytes(b.get(at..at + 4)?.try_into().ok()?))
}

fn encode(key: &str, item: &Item) -> Vec<u8> {
    let mut out = Vec::new();
    out.extend(item.version.counter.to_le_bytes());
    out.extend(item.version.node.to_le_bytes());
    out.extend((key.len() as u32).to_le_bytes());
    out.extend(key.as_bytes());
    out.extend(&item.value);
    out
}

fn decode(b: &[u8]) -> Option<(String, Item)> {
    let counter = u64::from_le_bytes(b.get(0..8)?.try_into().ok()?);
    let node = u32_at(b, 8)?;
    let klen = u32_at(b, 12)? as usize;
    let key = String::from_utf8(b.get(16..16 + klen)?.to_vec()).ok()?;
    let value = b[16 + klen..].to_vec();
    Some((
        key,
        Item {
            version: Version { counter, node },
            value,
        },
    ))
}

fn record(key: &str, item: &Item) -> Vec<u8> {
    let body = encode(key, item);
    let mut out = Vec::new();
    out.extend((body.len() as u32).to_le_bytes());
    out.extend(crc32(&body).to_le_bytes());
    out.extend(body);
    out
}

fn bad(what: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what)
}

// ---------- storage ----------

struct Store {
    dir: PathBuf,
    file: File,
    map: HashMap<String, Item>,
    records: usize,
}

impl Store {
    fn open(dir: PathBuf) -> io::Result<Store> {
        fs::create_dir_all(&dir)?;
        File::open(dir.join(".."))?.sync_all()?;
        let mut file = OpenOptions::new()
            .read(true)
            .append(true)
            .create(true)
            .open(dir.join("data.log"))?;
        if !undo("unsynced_recovery") {
            // A killed process may have left records that it never synced.
            file.sync_all()?;
        }
        if !undo("failed_sync_cache") {
            // After a failed sync the page cache has bytes that the disk will never get.
            let e = unsafe { posix_fadvise(file.as_raw_fd(), 0, 0, POSIX_FADV_DONTNEED) };
            if e != 0 {
                return Err(io::Error::from_raw_os_error(e));
            }
        }
        let mut data = Vec::new();
        file.read_to_end(&mut data)?;
        let mut map: HashMap<String, Item> = HashMap::new();
        let mut pos = 0;
        let mut records = 0;
        while let (Some(len), Some(crc)) = (u32_at(&data, pos), u32_at(&data, pos + 4)) {
            let body = match data.get(pos + 8..pos + 8 + len as usize) {
                Some(b) if crc32(b) == crc => b,
                _ => break,
            };
            match decode(body) {
                Some((key, item)) => map.insert(key, item),
                None => break,
            };
            pos += 8 + len as usize;
            records += 1;
        }
        if pos < data.len() {
            eprintln!("dropping {} bytes of torn tail", data.len() - pos);
            file.set_len(pos as u64)?;
            file.sync_all()?;
        }
        File::open(&dir)?.sync_all()?;
        eprintln!("loaded {} records, {} keys", records, map.len());
        Ok(Store {
            dir,
            file,
            map,
            records,
        })
    }

    fn get(&self, key: &str) -> Item {
        self.map.get(key).cloned().unwrap_or_default()
    }

    fn put(&mut self, key: &str, item: Item) -> io::Result<()> {
        if item.version <= self.get(key).version {
            return Ok(());
        }
        self.file.write_all(&record(key, &item))?;
        self.file.sync_data()?;
        self.map.insert(key.to_string(), item);
        self.records += 1;
        if self.records > COMPACT_MIN && self.records > 2 * self.map.len() {
            self.compact()?;
        }
        Ok(())
    }

    fn compact(&mut self) -> io::Result<()> {
        let tmp = self.dir.join("data.tmp");
        let path = self.dir.join("data.log");
        let mut buf = Vec::new();
        for (key, item) in &self.map {
            buf.extend(record(key, item));
        }
        let mut f = File::create(&tmp)?;
        f.write_all(&buf)?;
        f.sync_all()?;
        fs::rename(&tmp, &path)?;
        File::open(&self.dir)?.sync_all()?;
        self.file = OpenOptions::new().append(true).open(&path)?;
        eprintln!("compacted {} records to {}", self.records, self.map.len());
        self.records = self.map.len();
        Ok(())
    }
}

// ---------- replica protocol ----------

const OP_READ: u8 = 1;
const OP_WRITE: u8 = 2;

fn write_frame(s: &mut TcpStream, body: &[u8]) -> io::Result<()> {
    let mut out = (body.len() as u32).to_le_bytes().to_vec();
    out.extend(body);
    s.write_all(&out)
}

fn read_frame(s: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut len = [0u8; 4];
    s.read_exact(&mut len)?;
    let len = u32::from_le_bytes(len) as usize;
    if len > MAX_FRAME {
        return Err(bad("frame too long"));
    }
    let mut body = vec![0; len];
    s.read_exact(&mut body)?;
    Ok(body)
}

struct Peer {
    addr: String,
    idle: Mutex<Vec<TcpStream>>,
}

impl Peer {
    fn connect(&self) -> io::Result<TcpStream> {
        let addr: SocketAddr = self
            .addr
            .to_socket_addrs()?
            .next()
            .ok_or_else(|| bad("no address"))?;
        let s = TcpStream::connect_timeout(&addr, RPC_TIMEOUT)?;
        s.set_nodelay(true)?;
        s.set_read_timeout(Some(RPC_TIMEOUT))?;
        s.set_write_timeout(Some(RPC_TIMEOUT))?;
        Ok(s)
    }

    fn exchange(&self, mut s: TcpStream, req: &[u8]) -> io::Result<Vec<u8>> {
        write_frame(&mut s, req)?;
        let reply = read_frame(&mut s)?;
        let mut idle = self.idle.lock().unwrap();
        if idle.len() < 8 {
            idle.push(s);
        }
        Ok(reply)
    }

    fn call(&self, req: &[u8]) -> io::Result<Vec<u8>> {
        let pooled = self.idle.lock().unwrap().pop();
        if let Some(s) = pooled {
            if let Ok(reply) = self.exchange(s, req) {
                return Ok(reply);
            }
        }
        self.exchange(self.connect()?, req)
    }
}

struct Node {
    id: usize,
    peers: Vec<Peer>,
    store: Mutex<Store>,
    clock: Mutex<u64>,
}

impl Node {
    fn quorum(&self) -> usize {
        self.peers.len() / 2 + 1
    }

    fn handle(&self, req: &[u8]) -> io::Result<Vec<u8>> {
        let (&op, rest) = req.split_first().ok_or_else(|| bad("empty request"))?;
        let (key, item) = decode(rest).ok_or_else(|| bad("bad request"))?;
        let mut store = self.store.lock().unwrap();
        match op {
            OP_READ => Ok(encode(&key, &store.get(&key))),
            OP_WRITE => {
                if let Err(e) = store.put(&key, item) {
                    eprintln!("fatal: cannot write the log: {}", e);
                    std::process::exit(1);
                }
                Ok(encode(&key, &Item::default()))
            }
            _ => Err(bad("unknown op")),
        }
    }

    // Sends to every replica and returns the first majority of answers.
    fn broadcast(self: &Arc<Self>, op: u8, key: &str, item: &Item) -> Option<Vec<Item>> {
        let mut req = vec![op];
        req.extend(encode(key, item));
        let req = Arc::new(req);
        let (tx, rx) = mpsc::channel();
        for i in 0..self.peers.len() {
            let (node, req, tx) = (self.clone(), req.clone(), tx.clone());
            thread::spawn(move || {
                let reply = if i == node.id {
                    node.handle(&req)
                } else {
                    node.peers[i].call(&req)
                };
                if let Some((_, item)) = reply.ok().and_then(|r| decode(&r)) {
                    let _ = tx.send(item);
                }
            });
        }
        drop(tx);
        let deadline = Instant::now() + 2 * RPC_TIMEOUT;
        let mut answers = Vec::new();
        while answers.len() < self.quorum() {
            answers.push(
                rx.recv_timeout(deadline.saturating_duration_since(Instant::now()))
                    .ok()?,
            );
        }
        Some(answers)
    }

    fn get(self: &Arc<Self>, key: &str) -> Option<Item> {
        let answers = self.broadcast(OP_READ, key, &Item::default())?;
        let newest = answers.iter().max_by_key(|i| i.version)?.clone();
        if answers.iter().any(|i| i.version != newest.version) {
            // read repair: a majority must have it before anybody sees it
            self.broadcast(OP_WRITE, key, &newest)?;
        }
        Some(newest)
    }

    fn put(self: &Arc<Self>, key: &str, value: Vec<u8>) -> Option<()> {
        let answers = self.broadcast(OP_READ, key, &Item::default())?;
        let seen = answers.iter().map(|i| i.version.counter).max()?;
        let counter = {
            let mut clock = self.clock.lock().unwrap();
            *clock = (*clock).max(seen) + 1;
            *clock
        };
        let item = Item {
            version: Version {
                counter,
                node: self.id as u32,
            },
            value,
        };
        if !undo("version_reuse") {
            // Our own disk first, so that the clock is past this version after a restart.
            self.handle(&[&[OP_WRITE][..], &encode(key, &item)].concat())
                .ok()?;
        }
        self.broadcast(OP_WRITE, key, &item)?;
        Some(())
    }
}

fn serve_peer(node: Arc<Node>, mut s: TcpStream) -> io::Result<()> {
    s.set_nodelay(true)?;
    loop {
        let req = read_frame(&mut s)?;
        let reply = node.handle(&req)?;
        write_frame(&mut s, &reply)?;
    }
}

// ---------- HTTP ----------

fn respond(s: &mut TcpStream, status: &str, body: &[u8]) -> io::Result<()> {
    let mut out = format!(
        "HTTP/1.1 {}\r\nContent-Length: {}\r\n\r\n",
        status,
        body.len()
    )
    .into_bytes();
    out.extend(body);
    s.write_all(&out)
}

fn serve_client(node: Arc<Node>, mut s: TcpStream) -> io::Result<()> {
    s.set_nodelay(true)?;
    let mut reader = BufReader::new(s.try_clone()?);
    loop {
        let mut line = String::new();
        if reader.read_line(&mut line)? == 0 {
            return Ok(());
        }
        let mut parts = line.split_whitespace();
        let (method, path) = (parts.next().unwrap_or(""), parts.next().unwrap_or(""));
        let mut length = 0;
        let mut close = false;
        loop {
            let mut header = String::new();
            if reader.read_line(&mut header)? == 0 {
                return Ok(());
            }
            let header = header.trim().to_ascii_lowercase();
            if header.is_empty() {
                break;
            }
            if let Some(v) = header.strip_prefix("content-length:") {
                length = v.trim().parse().unwrap_or(0);
            } else if let Some(v) = header.strip_prefix("connection:") {
                close = v.trim() == "close";
            }
        }
        if length > MAX_FRAME / 2 {
            return respond(&mut s, "413 Payload Too Large", b"");
        }
        let mut body = vec![0; length];
        reader.read_exact(&mut body)?;
        match (method, path.strip_prefix("/kv/")) {
            ("GET", Some(key)) => match node.get(key) {
                Some(item) if item.version.counter == 0 => respond(&mut s, "404 Not Found", b"")?,
                Some(item) => respond(&mut s, "200 OK", &item.value)?,
                None => respond(&mut s, "503 Service Unavailable", b"no quorum")?,
            },
            ("PUT", Some(key)) => match node.put(key, body) {
                Some(()) => respond(&mut s, "200 OK", b"")?,
                None => respond(&mut s, "503 Service Unavailable", b"no quorum")?,
            },
            _ => respond(&mut s, "400 Bad Request", b"")?,
        }
        if close {
            return Ok(());
        }
    }
}

fn accept_loop(
    listener: TcpListener,
    node: Arc<Node>,
    serve: fn(Arc<Node>, TcpStream) -> io::Result<()>,
) {
    for s in listener.incoming().flatten() {
        let node = node.clone();
        thread::spawn(move || serve(node, s));
    }
}

fn main() -> io::Result<()> {
    let args: Vec<String> = std::env::args().collect();
    if args.len() < 5 {
        eprintln!("usage: server ID DATA_DIR CLIENT_PORT PEER_ADDR...");
        std::process::exit(2);
    }
    let id: usize = args[1].parse().expect("ID");
    let store = Store::open(PathBuf::from(&args[2]))?;
    let clock = store
        .map
        .values()
        .map(|i| i.version.counter)
        .max()
        .unwrap_or(0);
    let peers: Vec<Peer> = args[4..]
        .iter()
        .map(|a| Peer {
            addr: a.clone(),
            idle: Mutex::new(Vec::new()),
        })
        .collect();
    let peer_port = peers[id].addr.rsplit(':').next().unwrap();
    let peer_listener = TcpListener::bind(format!("127.0.0.1:{}", peer_port))?;
    let client_listener = TcpListener::bind(format!("127.0.0.1:{}", args[3]))?;
    let node = Arc::new(Node {
        id,
        peers,
        store: Mutex::new(store),
        clock: Mutex::new(clock),
    });
    eprintln!("node {} serving on port {}", id, args[3]);
    let n = node.clone();
    thread::spawn(move || accept_loop(peer_listener, n, serve_peer));
    accept_loop(client_listener, node, serve_client);
    Ok(())
}
