//! A leaderless key-value store: each key is a CASPaxos register, and every
//! node is both a proposer and an acceptor.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::fs::{self, File, OpenOptions};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Condvar, LazyLock, Mutex, mpsc};
use std::time::{Duration, Instant};
use std::{env, process, thread};

const RPC_TIMEOUT: Duration = Duration::from_millis(500);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
const LINKS_PER_PEER: usize = 4;
const COMPACT_AFTER: usize = 400;
const ROUND_BLOCK: u64 = 10_000;
const MAX_HEAD: u64 = 8192;
const MAX_VALUE: usize = 1 << 20;
const MAX_FRAME: usize = 2 << 20;
const PEER_MAGIC: u8 = 0xfe;
/// Leaves some of the usual 1,024 descriptors for the log and the links.
const MAX_CONNECTIONS: usize = 900;

// The variable BUGS lists the bugs that are on; see bugs.tsv.
static BUG_FD_EXHAUSTION: LazyLock<bool> = LazyLock::new(|| bug("fd_exhaustion"));
static BUG_DUELING_PROPOSERS: LazyLock<bool> = LazyLock::new(|| bug("dueling_proposers"));

fn bug(name: &str) -> bool {
    env::var("BUGS").is_ok_and(|list| list.split(',').any(|b| b == name))
}

fn random() -> u64 {
    RandomState::new().hash_one(0u8)
}

fn fatal(error: impl std::fmt::Display) -> ! {
    eprintln!("fatal: {error}");
    process::exit(1)
}

// ---- encoding ----

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Ballot {
    round: u64,
    node: u64,
}

#[derive(Clone, Default)]
struct Register {
    value: Option<Vec<u8>>,
    /// Each node's latest write to this key, so that a retry takes effect once.
    writes: BTreeMap<u64, u64>,
}

/// What an acceptor is asked, and also what it logs.
enum Message {
    Prepare(String, Ballot),
    Accept(String, Ballot, Register),
    Peek(String),
    /// Log only: the local proposer may have used rounds up to this one.
    Reserve(u64),
}

enum Reply {
    State(Ballot, Register),
    Accepted,
    Rejected(Ballot),
}

#[derive(Default)]
struct Writer(Vec<u8>);

impl Writer {
    fn int(mut self, v: u64) -> Self {
        self.0.extend(v.to_le_bytes());
        self
    }

    fn bytes(mut self, v: &[u8]) -> Self {
        self = self.int(v.len() as u64);
        self.0.extend_from_slice(v);
        self
    }

    fn ballot(self, b: Ballot) -> Self {
        self.int(b.round).int(b.node)
    }

    fn register(self, r: &Register) -> Self {
        let w = match &r.value {
            Some(v) => self.int(1).bytes(v),
            None => self.int(0),
        };
        let w = w.int(r.writes.len() as u64);
        r.writes.iter().fold(w, |w, (&node, &op)| w.int(node).int(op))
    }

    /// Length, checksum, payload: the same on disk and on the wire.
    fn frame(self) -> Vec<u8> {
        let mut out = Vec::with_capacity(self.0.len() + 8);
        out.extend((self.0.len() as u32).to_le_bytes());
        out.extend(crc32(&self.0).to_le_bytes());
        out.extend(self.0);
        out
    }
}

struct Reader<'a>(&'a [u8]);

impl Reader<'_> {
    fn int(&mut self) -> Option<u64> {
        let (head, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(u64::from_le_bytes(*head))
    }

    fn bytes(&mut self) -> Option<Vec<u8>> {
        let len = self.int()? as usize;
        let (head, rest) = self.0.split_at_checked(len)?;
        self.0 = rest;
        Some(head.to_vec())
    }

    fn key(&mut self) -> Option<String> {
        String::from_utf8(self.bytes()?).ok()
    }

    fn ballot(&mut self) -> Option<Ballot> {
        Some(Ballot { round: self.int()?, node: self.int()? })
    }

    fn register(&mut self) -> Option<Register> {
        let value = if self.int()? == 1 { Some(self.bytes()?) } else { None };
        let mut writes = BTreeMap::new();
        for _ in 0..self.int()? {
            writes.insert(self.int()?, self.int()?);
        }
        Some(Register { value, writes })
    }
}

impl Message {
    fn encode(&self) -> Vec<u8> {
        let w = Writer::default();
        match self {
            Self::Prepare(key, b) => w.int(1).bytes(key.as_bytes()).ballot(*b),
            Self::Accept(key, b, r) => w.int(2).bytes(key.as_bytes()).ballot(*b).register(r),
            Self::Peek(key) => w.int(3).bytes(key.as_bytes()),
            Self::Reserve(round) => w.int(4).int(*round),
        }
        .frame()
    }

    fn decode(data: &[u8]) -> Option<Self> {
        let mut r = Reader(data);
        Some(match r.int()? {
            1 => Self::Prepare(r.key()?, r.ballot()?),
            2 => Self::Accept(r.key()?, r.ballot()?, r.register()?),
            3 => Self::Peek(r.key()?),
            4 => Self::Reserve(r.int()?),
            _ => return None,
        })
    }
}

impl Reply {
    fn encode(&self) -> Vec<u8> {
        let w = Writer::default();
        match self {
            Self::State(b, r) => w.int(1).ballot(*b).register(r),
            Self::Accepted => w.int(2),
            Self::Rejected(b) => w.int(3).ballot(*b),
        }
        .frame()
    }

    fn decode(data: &[u8]) -> Option<Self> {
        let mut r = Reader(data);
        Some(match r.int()? {
            1 => Self::State(r.ballot()?, r.register()?),
            2 => Self::Accepted,
            3 => Self::Rejected(r.ballot()?),
            _ => return None,
        })
    }
}

fn crc32(data: &[u8]) -> u32 {
    let mut crc = !0u32;
    for &byte in data {
        crc ^= byte as u32;
        for _ in 0..8 {
            crc = (crc >> 1) ^ (0xedb8_8320 & (crc & 1).wrapping_neg());
        }
    }
    !crc
}

fn invalid() -> io::Error {
    io::ErrorKind::InvalidData.into()
}

fn read_frame(input: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut head = [0; 8];
    input.read_exact(&mut head)?;
    let head = u64::from_le_bytes(head);
    let (len, crc) = (head as u32 as usize, (head >> 32) as u32);
    if len == 0 || len > MAX_FRAME {
        return Err(invalid());
    }
    let mut body = vec![0; len];
    input.read_exact(&mut body)?;
    if crc32(&body) == crc { Ok(body) } else { Err(invalid()) }
}

// ---- acceptor ----

#[derive(Default)]
struct Slot {
    promised: Ballot,
    accepted: Ballot,
    register: Register,
}

struct Acceptor {
    dir: PathBuf,
    log: File,
    appended: usize,
    reserved: u64,
    slots: HashMap<String, Slot>,
}

impl Acceptor {
    fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        File::open(dir.join(".."))?.sync_all()?;
        let path = dir.join("acceptor.log");
        let log = OpenOptions::new().create(true).append(true).open(&path)?;
        let mut this = Self { dir: dir.into(), log, appended: 0, reserved: 0, slots: HashMap::new() };
        let data = fs::read(&path)?;
        let mut rest = &data[..];
        while let Ok(body) = read_frame(&mut rest) {
            this.apply(Message::decode(&body).ok_or_else(invalid)?);
        }
        this.compact()?; // also discards a torn tail
        Ok(this)
    }

    fn apply(&mut self, message: Message) {
        match message {
            Message::Prepare(key, ballot) => self.slots.entry(key).or_default().promised = ballot,
            Message::Accept(key, ballot, register) => {
                self.slots.insert(key, Slot { promised: ballot, accepted: ballot, register });
            }
            Message::Reserve(round) => self.reserved = self.reserved.max(round),
            Message::Peek(_) => {}
        }
    }

    fn record(&mut self, message: Message) {
        self.log.write_all(&message.encode()).unwrap_or_else(|e| fatal(e));
        self.log.sync_data().unwrap_or_else(|e| fatal(e));
        self.apply(message);
        self.appended += 1;
        if self.appended >= COMPACT_AFTER.max(self.slots.len()) {
            self.compact().unwrap_or_else(|e| fatal(e));
        }
    }

    fn compact(&mut self) -> io::Result<()> {
        let mut data = Message::Reserve(self.reserved).encode();
        for (key, slot) in &self.slots {
            if slot.accepted != Ballot::default() {
                data.extend(Message::Accept(key.clone(), slot.accepted, slot.register.clone()).encode());
            }
            if slot.promised > slot.accepted {
                data.extend(Message::Prepare(key.clone(), slot.promised).encode());
            }
        }
        let tmp = self.dir.join("acceptor.tmp");
        let mut file = File::create(&tmp)?;
        file.write_all(&data)?;
        file.sync_all()?;
        fs::rename(&tmp, self.dir.join("acceptor.log"))?;
        File::open(&self.dir)?.sync_all()?;
        self.log = file;
        self.appended = 0;
        Ok(())
    }

    fn promised(&self, key: &str) -> Ballot {
        self.slots.get(key).map(|s| s.promised).unwrap_or_default()
    }

    fn state(&self, key: &str) -> Reply {
        match self.slots.get(key) {
            Some(slot) => Reply::State(slot.accepted, slot.register.clone()),
            None => Reply::State(Ballot::default(), Register::default()),
        }
    }

    fn handle(&mut self, message: Message) -> Reply {
        let reply = match &message {
            Message::Peek(key) => return self.state(key),
            Message::Reserve(_) => return Reply::Rejected(Ballot::default()),
            Message::Prepare(key, ballot) | Message::Accept(key, ballot, _) if *ballot < self.promised(key) => {
                return Reply::Rejected(self.promised(key));
            }
            Message::Prepare(key, _) => self.state(key),
            Message::Accept(..) => Reply::Accepted,
        };
        self.record(message);
        reply
    }
}

// ---- links to other nodes ----

struct Call {
    frame: Arc<Vec<u8>>,
    expires: Instant,
    reply: mpsc::Sender<Reply>,
}

fn spawn_links(addr: SocketAddr) -> mpsc::Sender<Call> {
    let (sender, receiver) = mpsc::channel::<Call>();
    let receiver = Arc::new(Mutex::new(receiver));
    for _ in 0..LINKS_PER_PEER {
        let receiver = receiver.clone();
        thread::spawn(move || {
            let mut link = None;
            loop {
                let Ok(call) = receiver.lock().unwrap().recv() else { return };
                // A kept connection may have gone stale, so it earns a second try.
                for _ in 0..1 + link.is_some() as u32 {
                    if Instant::now() < call.expires
                        && let Ok(reply) = exchange(&mut link, addr, &call.frame)
                    {
                        let _ = call.reply.send(reply);
                        break;
                    }
                }
            }
        });
    }
    sender
}

/// One request and its reply. The connection is kept only after a success.
fn exchange(link: &mut Option<TcpStream>, addr: SocketAddr, frame: &[u8]) -> io::Result<Reply> {
    let mut stream = match link.take() {
        Some(stream) => stream,
        None => {
            let mut stream = TcpStream::connect_timeout(&addr, RPC_TIMEOUT)?;
            stream.set_nodelay(true)?;
            stream.set_read_timeout(Some(RPC_TIMEOUT))?;
            stream.set_write_timeout(Some(RPC_TIMEOUT))?;
            stream.write_all(&[PEER_MAGIC])?;
            stream
        }
    };
    stream.write_all(frame)?;
    let reply = Reply::decode(&read_frame(&mut stream)?).ok_or_else(invalid)?;
    *link = Some(stream);
    Ok(reply)
}

// ---- proposer ----

struct Unavailable;

struct Node {
    id: u64,
    peers: Vec<mpsc::Sender<Call>>,
    acceptor: Mutex<Acceptor>,
    round: AtomicU64,
    busy: Mutex<HashSet<String>>,
    freed: Condvar,
}

/// A node proposes for one request per key at a time.
struct KeyGuard<'a>(&'a Node, &'a str);

impl Drop for KeyGuard<'_> {
    fn drop(&mut self) {
        self.0.busy.lock().unwrap().remove(self.1);
        self.0.freed.notify_all();
    }
}

impl Node {
    fn lock_key<'a>(&'a self, key: &'a str, deadline: Instant) -> Result<KeyGuard<'a>, Unavailable> {
        let wait = deadline.saturating_duration_since(Instant::now());
        let busy = self.busy.lock().unwrap();
        let (mut busy, _) = self.freed.wait_timeout_while(busy, wait, |b| b.contains(key)).unwrap();
        if busy.insert(key.into()) { Ok(KeyGuard(self, key)) } else { Err(Unavailable) }
    }

    /// A ballot that this node has never used, even before a restart.
    fn next_ballot(&self, key: &str) -> Ballot {
        let mut acceptor = self.acceptor.lock().unwrap();
        self.round.fetch_max(acceptor.promised(key).round, SeqCst);
        let round = self.round.fetch_add(1, SeqCst) + 1;
        if round > acceptor.reserved {
            acceptor.record(Message::Reserve(round + ROUND_BLOCK));
        }
        Ballot { round, node: self.id }
    }

    /// Asks every acceptor, and returns a majority's positive replies.
    fn quorum(&self, message: Message) -> Option<Vec<Reply>> {
        let needed = (self.peers.len() + 1) / 2 + 1;
        let frame = Arc::new(message.encode());
        let expires = Instant::now() + RPC_TIMEOUT;
        let (sender, receiver) = mpsc::channel();
        for peer in &self.peers {
            let _ = peer.send(Call { frame: frame.clone(), expires, reply: sender.clone() });
        }
        let _ = sender.send(self.acceptor.lock().unwrap().handle(message));
        drop(sender);
        let mut replies = Vec::new();
        while replies.len() < needed {
            match receiver.recv_timeout(expires.saturating_duration_since(Instant::now())).ok()? {
                Reply::Rejected(ballot) => {
                    self.round.fetch_max(ballot.round, SeqCst);
                    return None;
                }
                reply => replies.push(reply),
            }
        }
        Some(replies)
    }

    fn states(&self, message: Message) -> Option<Vec<(Ballot, Register)>> {
        let state = |reply| match reply {
            Reply::State(ballot, register) => Some((ballot, register)),
            _ => None,
        };
        self.quorum(message)?.into_iter().map(state).collect()
    }

    /// Runs Paxos rounds until a changed register is chosen.
    fn change(&self, key: &str, deadline: Instant, f: impl Fn(&mut Register)) -> Result<Register, Unavailable> {
        let _guard = self.lock_key(key, deadline)?;
        let mut backoff_ms = 4;
        let mut prepare_ms = 0;
        while Instant::now() < deadline {
            let began = Instant::now();
            let ballot = self.next_ballot(key);
            if let Some(states) = self.states(Message::Prepare(key.into(), ballot))
                && let Some((_, mut register)) = states.into_iter().max_by_key(|s| s.0)
            {
                prepare_ms = began.elapsed().as_millis() as u64;
                f(&mut register);
                if self.quorum(Message::Accept(key.into(), ballot, register.clone())).is_some() {
                    return Ok(register);
                }
            }
            // A rival needs two phases, each about as long as our prepare.
            let window_ms = if *BUG_DUELING_PROPOSERS { backoff_ms } else { backoff_ms.max(6 * prepare_ms) };
            let pause = Duration::from_millis(1 + random() % window_ms);
            let left = deadline.saturating_duration_since(Instant::now());
            thread::sleep(if *BUG_DUELING_PROPOSERS { pause } else { pause.min(left) });
            backoff_ms = (backoff_ms * 2).min(128);
        }
        Err(Unavailable)
    }

    fn put(&self, key: &str, value: &[u8]) -> Result<(), Unavailable> {
        let op = random();
        self.change(key, Instant::now() + REQUEST_TIMEOUT, |register| {
            if register.writes.insert(self.id, op) != Some(op) {
                register.value = Some(value.to_vec());
            }
        })?;
        Ok(())
    }

    fn get(&self, key: &str) -> Result<Option<Vec<u8>>, Unavailable> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        // If a majority last accepted the same ballot, its value is chosen and
        // nothing later had been chosen when this read began.
        if let Some(mut states) = self.states(Message::Peek(key.into()))
            && states.iter().all(|s| s.0 == states[0].0)
        {
            return Ok(states.swap_remove(0).1.value);
        }
        Ok(self.change(key, deadline, |_| {})?.value)
    }
}

// ---- server ----

struct Request {
    method: String,
    key: String,
    body: Vec<u8>,
    keep_alive: bool,
}

fn read_request(input: &mut BufReader<&TcpStream>, mut output: &TcpStream) -> io::Result<Request> {
    let mut head = input.by_ref().take(MAX_HEAD);
    let mut next_line = || -> io::Result<String> {
        let mut line = String::new();
        head.read_line(&mut line)?;
        if line.ends_with('\n') { Ok(line.trim_end().into()) } else { Err(invalid()) }
    };
    let first = next_line()?;
    let [method, path, version] = first.split(' ').collect::<Vec<_>>()[..] else {
        return Err(invalid());
    };
    let (mut length, mut expects, mut keep_alive) = (0, false, version == "HTTP/1.1");
    loop {
        let line = next_line()?.to_ascii_lowercase();
        if line.is_empty() {
            break;
        }
        let (name, value) = line.split_once(':').ok_or_else(invalid)?;
        match (name, value.trim()) {
            ("content-length", v) => length = v.parse().map_err(|_| invalid())?,
            ("connection", "close") => keep_alive = false,
            ("expect", "100-continue") => expects = true,
            ("transfer-encoding", _) => return Err(invalid()),
            _ => {}
        }
    }
    let key = path.strip_prefix('/').filter(|k| !k.is_empty()).ok_or_else(invalid)?;
    if length > MAX_VALUE {
        return Err(invalid());
    }
    if expects {
        output.write_all(b"HTTP/1.1 100 Continue\r\n\r\n")?;
    }
    let mut body = vec![0; length];
    input.read_exact(&mut body)?;
    Ok(Request { method: method.into(), key: key.into(), body, keep_alive })
}

fn respond(mut output: &TcpStream, status: &str, body: &[u8], keep_alive: bool) -> io::Result<()> {
    let connection = if keep_alive { "keep-alive" } else { "close" };
    let head = format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\nConnection: {connection}\r\n\r\n", body.len());
    output.write_all(&[head.as_bytes(), body].concat())
}

fn serve(node: &Node, mut stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(IDLE_TIMEOUT))?;
    stream.set_write_timeout(Some(IDLE_TIMEOUT))?;
    let mut input = BufReader::new(stream);
    if input.fill_buf()?.first() == Some(&PEER_MAGIC) {
        input.consume(1);
        loop {
            let message = Message::decode(&read_frame(&mut input)?).ok_or_else(invalid)?;
            let reply = node.acceptor.lock().unwrap().handle(message);
            stream.write_all(&reply.encode())?;
        }
    }
    while !input.fill_buf()?.is_empty() {
        let Ok(request) = read_request(&mut input, stream) else {
            return respond(stream, "400 Bad Request", b"", false);
        };
        let outcome = match request.method.as_str() {
            "PUT" => node.put(&request.key, &request.body).map(|()| ("200 OK", vec![])),
            "GET" => node.get(&request.key).map(|found| match found {
                Some(value) => ("200 OK", value),
                None => ("404 Not Found", vec![]),
            }),
            _ => Ok(("405 Method Not Allowed", vec![])),
        };
        let (status, body) = outcome.unwrap_or(("503 Service Unavailable", vec![]));
        respond(stream, status, &body, request.keep_alive)?;
        if !request.keep_alive {
            break;
        }
    }
    Ok(())
}

fn main() {
    let args: Vec<String> = env::args().collect();
    let [_, id, addrs, dir] = &args[..] else {
        fatal("usage: kv ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR");
    };
    let resolve = |a: &str| a.to_socket_addrs().ok().and_then(|mut found| found.next());
    let mut addrs: Vec<_> = addrs.split(',').map(|a| resolve(a).unwrap_or_else(|| fatal("bad address"))).collect();
    let id = match id.parse() {
        Ok(id) if (1..=addrs.len()).contains(&id) => id,
        _ => fatal("bad node id"),
    };
    let listener = TcpListener::bind(addrs.remove(id - 1)).unwrap_or_else(|e| fatal(e));
    let acceptor = Acceptor::open(Path::new(dir)).unwrap_or_else(|e| fatal(e));
    eprintln!("[{id}] recovered {} keys", acceptor.slots.len());
    let node = Arc::new(Node {
        id: id as u64,
        peers: addrs.into_iter().map(spawn_links).collect(),
        round: AtomicU64::new(acceptor.reserved),
        acceptor: Mutex::new(acceptor),
        busy: Mutex::default(),
        freed: Condvar::new(),
    });
    for stream in listener.incoming() {
        let Ok(stream) = stream else {
            thread::sleep(Duration::from_millis(10));
            continue;
        };
        // Each connection's thread holds one reference.
        if !*BUG_FD_EXHAUSTION && Arc::strong_count(&node) > MAX_CONNECTIONS {
            continue;
        }
        let node = node.clone();
        let _ = thread::Builder::new().spawn(move || serve(&node, &stream));
    }
}
