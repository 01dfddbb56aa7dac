// The files of /proc and /dev.
#include "see.c"

#include <arpa/inet.h>
#include <dirent.h>
#include <pthread.h>
#include <sys/auxv.h>
#include <sys/prctl.h>
#include <sys/resource.h>

static char path[99];

static const char* path_of(const char* format, int number) {
  sprintf(path, format, number);
  return path;
}

static const char* text_of(const char* name) {
  const int fd = open(name, O_RDONLY);
  long size = 0;
  for (long count; (count = read(fd, buffer + size, sizeof buffer - 1 - size)) > 0;) size += count;
  close(fd), buffer[size] = 0;
  return buffer;
}

static long number_after(const char* name, const char* words) {
  const char* const found = strstr(text_of(name), words);
  return found == NULL ? -2 : atol(found + strlen(words));
}

static long count_names(const char* name) {
  struct dirent** entries;
  return scandir(name, &entries, NULL, NULL);
}

static void* rest(void* unused) { return pause(), unused; }

static void itself(void) {
  pthread_t other;
  pthread_create(&other, NULL, rest, NULL);
  SEE(number_after("/proc/self/status", "\nThreads:") + count_names("/proc/self/task"));
  SEE(number_after("/proc/self/status", "\nPid:") - getpid());
  SEE(number_after("/proc/self/status", "\nVmRSS:") > 0 && atol(text_of("/proc/self/statm")) > 0);
  SEE(number_after(path_of("/proc/self/task/%d/stat", gettid()), ") R ") - getppid());
  SEE(readlink("/proc/self", memset(buffer, 0, 99), 99) > 0 && atoi(buffer) == getpid());
  SEE(setrlimit(RLIMIT_NOFILE, &(struct rlimit){77, 88}) +
      number_after("/proc/self/limits", "open files"));
  SEE(close(creat("here", 0644)) + access("/proc/self/cwd/here", F_OK));
  SEE(access("/proc/self/fd/../status", R_OK) + access("/proc/self/../self/cgroup", R_OK));
  SEE(creat("/proc/self/new", 0644));
  SEE(access("/proc/0", F_OK));
}

// It follows the environment on the stack. Linux before 6.4 has it only as a file.
static void auxiliary_vector(char** environment) {
  enum { kGetAuxv = 0x41555856 };
  while (*environment++ != NULL) continue;
  const Elf64_auxv_t* const on_stack = (void*)environment;
  long size = sizeof *on_stack;
  for (const Elf64_auxv_t* entry = on_stack; entry->a_type != AT_NULL; ++entry)
    size += sizeof *entry;
  SEE(read(open("/proc/self/auxv", O_RDONLY), buffer, 999) - size);
  SEE(memcmp(buffer, on_stack, size));
  const pid_t child = fork();
  if (child == 0) _exit(memcmp(text_of("/proc/self/auxv"), on_stack, size) != 0);
  SEE(status_of(child));

  const long whole = prctl(kGetAuxv, memset(buffer, 1, 999), 999L, 0L, 0L);
  const int is_old =
      whole < 0 && access("/proc/self/ns", F_OK) == 0;  // only real kernels have that
  SEE(is_old || (whole >= size && memcmp(buffer, on_stack, size) == 0));
  SEE(is_old || (buffer[whole - 1] == 0 && buffer[whole] == 1));
  SEE(is_old || (prctl(kGetAuxv, memset(buffer, 1, 99), 8L, 0L, 0L) == whole && buffer[8] == 1));
  SEE(is_old || prctl(kGetAuxv, NULL, 0L, 0L, 0L) == whole);
  SEE(is_old || (prctl(kGetAuxv, unmapped, 99L, 0L, 0L) < 0 && errno == EFAULT));
  SEE(prctl(kGetAuxv, buffer, 999L, 1L, 0L));
}

static void descriptors(void) {
  const int fd = open("file", O_RDWR | O_CREAT, 0644);
  const long before = count_names("/dev/fd");
  int ends[2], pair[2];
  struct stat status;
  SEE(pipe(ends) + socketpair(AF_UNIX, SOCK_STREAM, 0, pair) + count_names("/dev/fd") - before);
  SEE(write(fd, "42", 2) + unlink("file") + atoi(text_of(path_of("/dev/fd/%d", fd))));
  SEE(readlink(path, memset(buffer, 0, 999), 998) > 0 && strstr(buffer, "/file (deleted)") != NULL);
  SEE(write(open(path_of("/dev/fd/%d", ends[1]), O_WRONLY), "abc", 3) + read(ends[0], buffer, 9));
  SEE(stat(path, &status) + S_ISFIFO(status.st_mode) + lstat(path, &status) +
      S_ISLNK(status.st_mode));
  SEE(readlink(path, buffer, 6) + strncmp(buffer, "pipe:[", 6));
  SEE(open(path, O_WRONLY | O_NOFOLLOW));
  SEE(open(path_of("/dev/fd/%d", pair[0]), O_RDWR));
  SEE(open("/dev/fd/70", O_RDONLY));
  SEE(read(open("/dev/stdin", O_RDONLY), buffer, 1));
  SEE(write(open("/dev/full", O_WRONLY), "a", 1));
}

static void others(void) {
  const pid_t child = fork();
  if (child == 0) pause();
  SEE(number_after(path_of("/proc/%d/status", child), "\nPPid:") - getpid());
  SEE(strlen(text_of(path_of("/proc/%d/cmdline", child))) > 0);
  SEE(kill(child, SIGKILL) + waitid(P_PID, child, &(siginfo_t){0}, WEXITED | WNOWAIT));
  SEE(number_after(path_of("/proc/%d/stat", child), ") Z ") - getpid());
  SEE(status_of(child) + access(path, F_OK));
}

static void machine(void) {
  struct sockaddr_in at = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  bind(fd, &at, sizeof at), listen(fd, 1), getsockname(fd, &at, &(socklen_t){sizeof at});
  SEE(strstr(text_of("/proc/net/tcp"),
             path_of("0100007F:%04X 00000000:0000 0A", ntohs(at.sin_port))) != NULL);
  SEE(number_after("/proc/stat", "\nbtime") > 0 && atol(text_of("/proc/sys/vm/max_map_count")) > 0);
  SEE(strstr(text_of("/proc/mounts"), " /proc proc ") != NULL);
  SEE(strstr(text_of("/proc/self/mountinfo"), " - proc ") != NULL);
  SEE(strlen(text_of("/proc/sys/kernel/random/boot_id")));
}

int main(void) {
  close_range(3, ~0U, 0);
  descriptors();
  others();
  machine();
  auxiliary_vector(environ);
  itself();
}
