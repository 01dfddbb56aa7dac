// What few programs need, but the tests of runtimes try: sizes of pipes, notices of directories,
// urgent data, timers of processor time, numbers of devices, and large arguments.
#include "see.c"

#include <arpa/inet.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <time.h>

static volatile sig_atomic_t caught;
static void count(int signal) { caught += signal != 0; }
static long take_caught(void) {
  const long before = caught;
  caught = 0;
  return before;
}

static void pipes(void) {
  int ends[2];
  SEE(pipe2(ends, O_NONBLOCK) + fcntl(ends[0], F_GETPIPE_SZ));
  SEE(fcntl(ends[1], F_SETPIPE_SZ, 5000));
  SEE(write(ends[1], buffer, sizeof buffer));
  SEE(events_of(ends[1]));
  SEE(fcntl(ends[1], F_SETPIPE_SZ, 1));
  SEE(fcntl(ends[1], F_SETPIPE_SZ, 1 << 17));
  SEE(events_of(ends[1]) + fcntl(ends[0], F_GETPIPE_SZ));
  SEE(write(ends[1], buffer, sizeof buffer));
  SEE(fcntl(open(".", O_RDONLY), F_GETPIPE_SZ));
  SEE(read(open("/proc/sys/fs/pipe-max-size", O_RDONLY), buffer, 99) > 0);
}

static void notices(void) {
  mkdir("watched", 0755);
  const int directory = open("watched", O_RDONLY), file = creat("watched/a", 0644);
  signal(SIGIO, count);
  SEE(fcntl(file, F_NOTIFY, DN_MODIFY));
  SEE(fcntl(directory, F_NOTIFY, DN_MODIFY) + fchmod(file, 0600));
  SEE(take_caught());
  SEE(write(file, "1", 1) + write(file, "2", 1));
  SEE(take_caught());
  SEE(fcntl(directory, F_NOTIFY, DN_RENAME | DN_MULTISHOT) + rename("watched/a", "watched/b"));
  SEE(rename("watched/b", "watched/c"));
  SEE(rename("watched/c", "outside"));
  SEE(take_caught());
  SEE(fcntl(directory, F_NOTIFY, DN_CREATE | DN_MULTISHOT) + rename("outside", "watched/d"));
  SEE(take_caught());
  SEE(close(directory) + mkdir("watched/e", 0755));
  SEE(take_caught());
}

// The real kernel may take a moment.
static long urgent_events_of(int fd) {
  struct pollfd asked = {fd, POLLIN | POLLPRI, 0};
  usleep(30000);
  poll(&asked, 1, 0);
  return asked.revents;
}

static void urgent_data(void) {
  struct sockaddr_in place = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  const int listener = socket(AF_INET, SOCK_STREAM, 0), near = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (struct sockaddr*)&place, sizeof place);
  getsockname(listener, (struct sockaddr*)&place, &(socklen_t){sizeof place});
  listen(listener, 1);
  connect(near, (struct sockaddr*)&place, sizeof place);
  const int far = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
  SEE(recv(far, buffer, 1, MSG_OOB));
  SEE(send(near, "ab!", 3, MSG_OOB) + send(near, "cde", 3, 0));
  SEE(urgent_events_of(far) + sockatmark(far));
  SEE(recv(far, buffer, 9, 0));
  SEE(sockatmark(far));
  SEE(recv(far, buffer, 9, MSG_OOB));
  SEE(buffer[0] + urgent_events_of(far));
  SEE(recv(far, buffer, 1, MSG_OOB));
  SEE(recv(far, buffer, 9, MSG_PEEK));
  SEE(recv(far, buffer, 9, 0));
  SEE(buffer[0] + send(near, "?", 1, MSG_OOB));
  SEE(urgent_events_of(far));
  SEE(recv(far, buffer, 9, 0));
  SEE(urgent_events_of(far) + setsockopt(far, SOL_SOCKET, SO_OOBINLINE, &(int){1}, sizeof(int)));
  SEE(send(near, "f!", 2, MSG_OOB) + send(near, "g", 1, 0));
  SEE(urgent_events_of(far));
  SEE(recv(far, buffer, 1, MSG_OOB));
  SEE(recv(far, buffer, 9, 0));
  SEE(recv(far, buffer, 9, 0));
  SEE(sendto(socket(AF_INET, SOCK_DGRAM, 0), "!", 1, MSG_OOB, (void*)&place, sizeof place));
}

static void processor_time(int which, int signal_number) {
  struct itimerval state = {{0, 5000}, {0, 20000}};
  signal(signal_number, count);
  SEE(setitimer(which, &state, NULL) + usleep(100000));
  SEE(take_caught());
  SEE(getitimer(which, &state) + state.it_interval.tv_usec + (state.it_value.tv_usec > 0));
  while (caught < 2) time(NULL);
  SEE(setitimer(which, &(struct itimerval){{0, 0}, {0, 0}}, NULL) + (take_caught() > 0));
  SEE(getitimer(which, &state) + state.it_value.tv_usec);
}

static void policies(void) {
  struct sched_param priority = {0};
  struct timespec slice;
  SEE(sched_rr_get_interval(0, &slice) + slice.tv_sec);
  SEE(sched_rr_get_interval(-1, &slice));
  SEE(sched_getscheduler(-1));
  SEE(sched_getscheduler(0x7fffffff));
  SEE(sched_getparam(-1, &priority));
  SEE(sched_setparam(-1, &priority));
  SEE(sched_setscheduler(-1, SCHED_OTHER, &priority));
  SEE(sched_get_priority_min(SCHED_RR) + sched_get_priority_max(SCHED_FIFO));
  SEE(sched_get_priority_min(-23));
}

static void devices(void) {
  const char* const paths[] = {"/dev/null", "/dev/zero", "/dev/full", "/dev/random",
                               "/dev/urandom"};
  struct stat status;
  for (size_t nth = 0; nth < sizeof paths / sizeof *paths; ++nth)
    SEE(stat(paths[nth], &status) == 0 ? (long)status.st_rdev : -1);
}

static void large_sizes(void) {
  static char bytes[4 << 20], *words[100000] = {"true"};
  int ends[2];
  SEE(read(open("/dev/zero", O_RDONLY), bytes, sizeof bytes));
  SEE(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) + send(ends[0], bytes, 140000, 0));
  SEE(setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &(int){10000}, sizeof(int)));
  SEE(send(ends[1], bytes, 19969, 0));
  SEE(send(ends[1], bytes, 19968, 0));
  for (int nth = 1; nth < 99999; ++nth) words[nth] = "a";
  const pid_t child = fork();
  if (child == 0) _exit(execv("/bin/true", words));
  SEE(status_of(child));
}

static long caught_soon(void) { return usleep(1000), take_caught(); }

static void signal_driven_io(void) {
  int ends[2];
  SEE(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) + ioctl(ends[0], FIOASYNC, &(int){1}));
  SEE(fcntl(ends[0], F_GETFL) & O_ASYNC);
  SEE(fcntl(ends[0], F_SETOWN, 0x7fffffff));
  SEE(fcntl(ends[0], F_SETOWN, getpid()));
  SEE(fcntl(ends[0], F_GETOWN) == getpid());
  SEE((write(ends[0], "out", 3), caught_soon()));
  SEE((write(ends[1], "in", 2), caught_soon()));
  SEE((write(ends[1], "more", 4), caught_soon()));
  SEE((fcntl(ends[0], F_SETFL, 0), write(ends[1], "off", 3), caught_soon()));
  SEE((fcntl(ends[0], F_SETFL, O_ASYNC), close(ends[1]), caught_soon() > 0));
  SEE(ioctl(creat("plain", 0644), FIOASYNC, &(int){1}));
}

static void subreaper(void) {
  int value = 0;
  SEE(prctl(PR_SET_CHILD_SUBREAPER, 1));
  SEE((prctl(PR_GET_CHILD_SUBREAPER, &value), value));
  const pid_t child = fork();
  if (child == 0) _exit(fork() == 0 ? 7 : (prctl(PR_GET_CHILD_SUBREAPER, &value), value));
  SEE(status_of(child));
  SEE(wait(&value) > 0 ? value : -1);
}

int main(void) {
  pipes();
  notices();
  urgent_data();
  processor_time(ITIMER_PROF, SIGPROF);
  processor_time(ITIMER_VIRTUAL, SIGVTALRM);
  policies();
  devices();
  large_sizes();
  signal_driven_io();
  subreaper();
}
