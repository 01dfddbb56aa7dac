// Chain replication (van Renesse and Schneider) with a fixed chain: a write enters at the head, and
// each node saves it and passes it on. The tail answers reads, since all nodes have what it has.
//
//   java -jar chain.jar ID ADDRESS,... [no_folder_sync]
//
// Clients send SET and GET in RESP2. With the mistake `no_folder_sync` a node syncs its new file,
// but not the folder in which it has renamed it. That survives a kill, but not a power cut.
import java.io.*;
import java.net.*;
import java.nio.channels.FileChannel;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

public final class Chain {
  private record Entry(long version, String value) {}

  private static final int PORT = 6379, TIMEOUT_MS = 300;
  private static final Path FILE = Path.of("entries"), DRAFT = Path.of("entries.new");
  private final Map<String, Entry> entries = new TreeMap<>();
  private final boolean isHead, syncsFolder;
  private final String successor; // null at the tail

  private Chain(int id, String[] nodes, boolean syncsFolder) throws IOException {
    this.syncsFolder = syncsFolder;
    isHead = id == 1;
    successor = id < nodes.length ? nodes[id] : null;
    for (String line : Files.exists(FILE) ? Files.readAllLines(FILE) : List.<String>of()) {
      String[] words = line.split(" ");
      entries.put(words[0], new Entry(Long.parseLong(words[1]), words[2]));
    }
    save(); // after a kill the file's name may be only in the kernel's cache
  }

  private void save() {
    List<String> lines = new ArrayList<>();
    entries.forEach((key, entry) -> lines.add(key + " " + entry.version + " " + entry.value));
    try (FileChannel draft = FileChannel.open(Files.write(DRAFT, lines));
        FileChannel folder = FileChannel.open(Path.of("."))) {
      draft.force(true);
      Files.move(DRAFT, FILE, StandardCopyOption.ATOMIC_MOVE);
      if (syncsFolder) folder.force(true);
    } catch (IOException error) {
      System.err.println("the disk has failed: " + error);
      System.exit(1); // memory is now ahead of the disk
    }
  }

  // Writes may overtake each other on their way, so the head numbers them.
  private String execute(List<String> words) {
    String verb = words.get(0), key = words.get(1);
    Entry entry;
    synchronized (this) {
      Entry known = entries.getOrDefault(key, new Entry(0, ""));
      if (verb.equals("GET") && successor == null)
        return known.version == 0 ? "$-1\r\n" : bulk(known.value);
      if (verb.equals("COPY")) entry = new Entry(Long.parseLong(words.get(3)), words.get(2));
      else if (verb.equals("SET") && isHead) entry = new Entry(known.version + 1, words.get(2));
      else return "-NOTLEADER the head takes writes, and the tail reads\r\n";
      if (entry.version > known.version) {
        entries.put(key, entry);
        save();
      }
    }
    return successor == null || passOn(key, entry) ? "+OK\r\n" : "-BROKEN the tail may lack it\r\n";
  }

  private boolean passOn(String key, Entry entry) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(successor, PORT), TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      String words = bulk("COPY") + bulk(key) + bulk(entry.value) + bulk("" + entry.version);
      socket.getOutputStream().write(("*4\r\n" + words).getBytes());
      return socket.getInputStream().read() == '+';
    } catch (IOException error) {
      return false;
    }
  }

  private static String bulk(String word) {
    return "$" + word.length() + "\r\n" + word + "\r\n";
  }

  private Void serve(Socket socket) throws IOException {
    try (socket) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      for (String header; (header = in.readLine()) != null; ) {
        List<String> words = new ArrayList<>();
        while (words.size() < Integer.parseInt(header.substring(1))) {
          String length = in.readLine(), word = in.readLine();
          if (word == null || !length.equals("$" + word.length())) return null; // it was cut off
          words.add(word);
        }
        socket.getOutputStream().write(execute(words).getBytes());
      }
      return null;
    }
  }

  public static void main(String[] args) throws IOException {
    boolean syncsFolder = !List.of(args).contains("no_folder_sync");
    Chain chain = new Chain(Integer.parseInt(args[0]), args[1].split(","), syncsFolder);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (ServerSocket listener = new ServerSocket(PORT)) {
      while (true) {
        Socket socket = listener.accept();
        threads.submit(() -> chain.serve(socket));
      }
    }
  }
}
