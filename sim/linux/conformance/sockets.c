// TCP, UDP and Unix sockets on the loopback address, pipes, and waiting for them.
#include "addresses.c"

#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <sys/un.h>

static struct sockaddr_in place;
#define PLACE (struct sockaddr*)&place, sizeof place

static int bound(int type) {
  const int fd = socket(AF_INET, type, 0);
  place = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  bind(fd, PLACE);
  getsockname(fd, (struct sockaddr*)&place, &(socklen_t){sizeof place});
  return fd;
}

// The real kernel may take a moment.
static long settled_events_of(int fd) {
  usleep(30000);
  return events_of(fd);
}

static void tcp(void) {
  const int listener = bound(SOCK_STREAM);
  int near = socket(AF_INET, SOCK_STREAM, 0), far;
  SEE(events_of(near));
  SEE(read(near, buffer, 1));
  SEE(write(near, "x", 1));
  SEE(shutdown(near, SHUT_WR));
  SEE(accept(listener, NULL, NULL));
  SEE(connect(near, PLACE));
  SEE(bind(socket(AF_INET, SOCK_STREAM, 0), PLACE));
  SEE(listen(listener, 8) + connect(near = socket(AF_INET, SOCK_STREAM, 0), PLACE));
  SEE(connect(near, PLACE));
  SEE(settled_events_of(listener));
  far = accept(listener, NULL, NULL);
  SEE(recv(far, buffer, 9, MSG_DONTWAIT));
  SEE(write(near, "hello", 5) + recv(far, buffer, 2, MSG_PEEK) + recv(far, buffer, 9, 0));
  SEE(shutdown(near, SHUT_WR) + settled_events_of(far) + read(far, buffer, 9));
  SEE(write(near, "x", 1));
  SEE(write(far, "back", 4) + read(near, buffer, 9));
  SEE(close(near) + write(far, "lost", 4));
  SEE(settled_events_of(far));
  SEE(write(far, "x", 1));
  SEE(read(far, buffer, 9));

  connect(near = socket(AF_INET, SOCK_STREAM, 0), PLACE);
  far = accept(listener, NULL, NULL);
  SEE(write(near, "unread", 6) + settled_events_of(far) + close(far));
  SEE(settled_events_of(near));
  SEE(read(near, buffer, 9));
  SEE(read(near, buffer, 9));
  SEE(write(near, "x", 1));

  SEE(connect(near = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), PLACE));
  far = accept(listener, NULL, NULL);
  while (write(near, buffer, sizeof buffer) > 0) continue;
  SEE(errno == EAGAIN);
  setsockopt(far, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 200000}, sizeof(struct timeval));
  while (read(far, buffer, sizeof buffer) > 0) continue;
  SEE(errno == EAGAIN ? events_of(near) : -1);

  int error = 0;
  SEE(close(listener) + connect(near = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), PLACE));
  SEE(settled_events_of(near));
  SEE(getsockopt(near, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) + error);
  SEE(listen(0, 1));
}

static int with_option(int fd, int level, int name, int value) {
  setsockopt(fd, level, name, &value, sizeof value);
  return fd;
}

static void shared_port(void) {
  int listeners[2];
  place.sin_port = 0;
  for (int i = 0; i < 2; ++i) {
    listeners[i] = with_option(socket(AF_INET, SOCK_STREAM, 0), SOL_SOCKET, SO_REUSEPORT, 1);
    SEE(bind(listeners[i], PLACE) + listen(listeners[i], 64));
    getsockname(listeners[i], (struct sockaddr*)&place, &(socklen_t){sizeof place});
  }
  for (int i = 0; i < 40; ++i) connect(socket(AF_INET, SOCK_STREAM, 0), PLACE);
  SEE(settled_events_of(listeners[0]) + events_of(listeners[1]));
}

static void one_listener_for_a_port(void) {
  int sockets[2];
  place.sin_port = 0;
  for (int i = 0; i < 2; ++i) {
    sockets[i] = with_option(socket(AF_INET, SOCK_STREAM, 0), SOL_SOCKET, SO_REUSEADDR, 1);
    SEE(bind(sockets[i], PLACE));
    getsockname(sockets[i], (struct sockaddr*)&place, &(socklen_t){sizeof place});
  }
  SEE(listen(sockets[0], 1));
  SEE(listen(sockets[1], 1));
  SEE(close(sockets[0]) + listen(sockets[1], 1));
}

static void reset_with_unsent_bytes(void) {
  const int listener = bound(SOCK_STREAM);
  const int near = with_option(socket(AF_INET, SOCK_STREAM, 0), SOL_SOCKET, SO_RCVBUF, 4096);
  SEE(listen(listener, 1) + connect(near, PLACE) + write(near, "unread", 6));
  const int far = with_option(accept(listener, NULL, NULL), SOL_SOCKET, SO_SNDBUF, 100000);
  SEE(settled_events_of(far) + write(far, buffer, 50000) + close(far));
  SEE(settled_events_of(near) + (recv(near, buffer, 50000, MSG_WAITALL) < 20000));
}

static void datagrams_and_unix(void) {
  const int receiver = bound(SOCK_DGRAM), sender = socket(AF_INET, SOCK_DGRAM, 0);
  SEE(write(sender, "x", 1));
  SEE(sendto(sender, buffer, 70000, 0, PLACE));
  SEE(sendto(sender, "first", 5, 0, PLACE) + sendto(sender, "second", 6, 0, PLACE));
  SEE(recv(receiver, buffer, 2, 0) + recv(receiver, buffer, 2, MSG_TRUNC) + buffer[0]);
  SEE(close(receiver) + connect(sender, PLACE) + write(sender, "x", 1));
  SEE(read(sender, buffer, 1));

  const struct sockaddr_un name = {AF_UNIX, "socket"};
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0), near = socket(AF_UNIX, SOCK_STREAM, 0);
  SEE(connect(near, (struct sockaddr*)&name, sizeof name));
  SEE(bind(listener, (struct sockaddr*)&name, sizeof name));
  SEE(bind(near, (struct sockaddr*)&name, sizeof name));
  SEE(connect(near, (struct sockaddr*)&name, sizeof name));
  SEE(listen(listener, 1) + connect(near, (struct sockaddr*)&name, sizeof name));
  const int far = accept(listener, NULL, NULL);
  SEE(write(far, "bye", 3) + close(far) + events_of(near));
  SEE(write(near, "x", 1));
  SEE(read(near, buffer, 9) + read(near, buffer, 9));
}

// How many of a burst of datagrams wait in the receiver. `buffer_bytes` 0: the default.
static int kept_of_burst(int buffer_bytes, int count, int size) {
  const int receiver = bound(SOCK_DGRAM), sender = socket(AF_INET, SOCK_DGRAM, 0);
  if (buffer_bytes > 0) with_option(receiver, SOL_SOCKET, SO_RCVBUF, buffer_bytes);
  int kept = 0;
  for (int round = 0; round < 2; ++round) {  // reading makes room again
    for (int n = 0; n < count; ++n) sendto(sender, buffer, size, 0, PLACE);
    usleep(20000);
    for (kept = 0; recv(receiver, buffer, 1, MSG_DONTWAIT) > 0;) ++kept;
  }
  close(receiver), close(sender);
  return kept;
}

// Versions of Linux differ by a datagram or two.
static void full_udp_buffers(void) {
  SEE(kept_of_burst(1, 1, 60000));
  SEE(abs(kept_of_burst(4096, 100, 1000) - 3) <= 1);
  SEE(abs(kept_of_burst(50000, 100, 1000) - 43) <= 2);
  SEE(kept_of_burst(200000, 300, 1));
  SEE(kept_of_burst(0, 50, 1000));
}

static void messages(void) {
  int ends[2];
  struct iovec parts[] = {{"one", 3}, {"three", 5}}, room = {buffer, 4};
  struct mmsghdr sent[] = {{{.msg_iov = parts, .msg_iovlen = 2}},
                           {{.msg_iov = parts, .msg_iovlen = 1}}};
  struct mmsghdr got[] = {{{.msg_iov = &room, .msg_iovlen = 1}},
                          {{.msg_iov = &room, .msg_iovlen = 1}}};
  SEE(socketpair(AF_INET, SOCK_DGRAM, 0, ends));
  SEE(socketpair(AF_UNIX, SOCK_DGRAM, 0, ends) + sendmsg(ends[0], &sent[0].msg_hdr, 0));
  SEE(recvmsg(ends[1], &got[0].msg_hdr, 0) + got[0].msg_hdr.msg_flags);
  SEE(sendmmsg(ends[0], sent, 2, 0) + recvmmsg(ends[1], got, 2, 0, NULL) + got[1].msg_len);
  SEE(recvmsg(ends[1], unmapped, 0));

  struct sockaddr_un name = {AF_UNIX, ""};
  socklen_t size = sizeof name;
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0), near = socket(AF_UNIX, SOCK_STREAM, 0);
  SEE(bind(listener, (struct sockaddr*)&name, sizeof name.sun_family) + listen(listener, 1));
  SEE(getsockname(listener, (struct sockaddr*)&name, &size) + size);
  SEE(getpeername(near, (struct sockaddr*)&name, &size));
  SEE(connect(near, (struct sockaddr*)&name, size) +
      getpeername(near, (struct sockaddr*)&name, &size));
  SEE(read(accept4(listener, NULL, NULL, SOCK_NONBLOCK), buffer, 1));
  SEE(setsockopt(near, SOL_SOCKET, SO_RCVTIMEO, buffer, 1));
  SEE(setsockopt(near, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000},
                 sizeof(struct timeval)) +
      read(near, buffer, 1));
}

static void pipes_and_waits(void) {
  int ends[2];
  SEE(pipe2(ends, O_NONBLOCK) + read(ends[0], buffer, 1));
  SEE(write(ends[0], "x", 1));
  SEE(lseek(ends[0], 0, SEEK_SET));
  SEE(write(ends[1], buffer, sizeof buffer) + events_of(ends[1]));
  const int epoll = epoll_create1(0), counter = eventfd(2, EFD_NONBLOCK);
  struct epoll_event edge = {EPOLLIN | EPOLLET, {.fd = 1}}, once = {EPOLLIN | EPOLLONESHOT, {0}};
  struct epoll_event told[4];
  SEE(epoll_ctl(epoll, EPOLL_CTL_MOD, counter, &edge));
  SEE(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &edge) +
      epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &once));
  SEE(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &edge));
  SEE(epoll_ctl(epoll, EPOLL_CTL_ADD, epoll, &edge));
  SEE(epoll_wait(epoll, told, 4, 0));
  SEE(epoll_wait(epoll, told, 4, 1));
  SEE(eventfd_write(counter, 3) + epoll_wait(epoll, told, 4, 0) + told[0].data.fd);
  SEE(read(counter, buffer, 4));
  SEE(read(counter, buffer, 8) + buffer[0]);
  fd_set reads = {0};
  FD_SET(counter, &reads);
  FD_SET(ends[0], &reads);
  SEE(select(FD_SETSIZE, &reads, NULL, NULL, NULL) + FD_ISSET(counter, &reads));
  SEE(close(ends[0]) + events_of(ends[1]));
  SEE(write(ends[1], "x", 1));
  SEE(events_of(ends[0]));
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  SEE(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000000}}, NULL));
  SEE(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL));
  SEE(read(timer, buffer, 8) + buffer[0] + events_of(timer));
}

static long pass(int to, int descriptor) {
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof descriptor)] = {0};
  *(struct cmsghdr*)control = (struct cmsghdr){CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
  memcpy(CMSG_DATA((struct cmsghdr*)control), &descriptor, sizeof descriptor);
  return sendmsg(to, &(struct msghdr){0, 0, &(struct iovec){"fd", 2}, 1, control, sizeof control},
                 0);
}

// Shows a message, and returns the first number of its first control message.
static int take(int from, size_t room) {
  _Alignas(struct cmsghdr) char control[64] = {0};
  struct msghdr message = {0, 0, &(struct iovec){buffer, 9}, 1, control, room};
  SEE(recvmsg(from, &message, MSG_DONTWAIT));
  SEE(message.msg_flags * 1000 + message.msg_controllen);
  return *(int*)CMSG_DATA((struct cmsghdr*)control);
}

static void passing(int type) {
  int pair[2], ends[2];
  SEE(socketpair(AF_UNIX, type, 0, pair) + pipe(ends));
  SEE(pass(pair[0], -1));
  SEE(write(pair[0], "plain", 5) + pass(pair[0], ends[1]) + write(pair[0], "a long tail", 11));
  SEE(close(ends[1]) + events_of(ends[0]));
  if (type != SOCK_STREAM) take(pair[1], 64);
  ends[1] = take(pair[1], 64);
  take(pair[1], 64);
  SEE(recv(pair[1], buffer, 9, MSG_DONTWAIT));
  SEE(write(ends[1], "x", 1) + read(ends[0], buffer, 9));
  SEE(pass(pair[0], ends[1]) + pass(pair[0], ends[1]) + pass(pair[0], ends[1]) + close(ends[1]));
  take(pair[1], 0);
  SEE(read(pair[1], buffer, 9));
  SEE(events_of(ends[0]));
  SEE(setsockopt(pair[0], SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)));
  SEE(write(pair[1], "who", 3));
  SEE(take(pair[0], 64) == getpid());
  SEE(close(pair[1]) + events_of(ends[0]));
}

static void named_pipes(void) {
  SEE(mkfifo("named", 0600));
  SEE(syscall(SYS_mknod, "named", S_IFIFO, 0));
  SEE(open("named", O_WRONLY | O_NONBLOCK));
  const int reader = open("named", O_RDONLY | O_NONBLOCK);
  SEE(events_of(reader) + read(reader, buffer, 9));
  const int writer = open("named", O_WRONLY);
  SEE(read(reader, buffer, 9));
  SEE(write(writer, "abc", 3) + close(writer) + events_of(reader));
  SEE(close(reader));
  const int both = open("named", O_RDWR);
  SEE(events_of(both) + write(both, "x", 1) + read(both, buffer, 9) + close(both));
  fflush(stdout);
  if (fork() == 0) _exit(usleep(10000) + write(open("named", O_WRONLY), "late", 4));
  SEE(read(open("named", O_RDONLY), buffer, 9));
}

static long bind_to(const char* address, int is_free) {
  const struct sockaddr_in own = {AF_INET, 0, {inet_addr(address)}, {0}};
  const int fd = socket(AF_INET, SOCK_DGRAM, 0);
  setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &is_free, sizeof is_free);
  return bind(fd, (struct sockaddr*)&own, sizeof own);
}

static void foreign_addresses(void) {
  SEE(bind_to("203.0.113.9", 0));
  SEE(bind_to("203.0.113.9", 1));
  SEE(bind_to("239.1.2.3", 0));
  SEE(bind_to("255.255.255.255", 0));
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  tcp();
  shared_port();
  one_listener_for_a_port();
  reset_with_unsent_bytes();
  datagrams_and_unix();
  full_udp_buffers();
  messages();
  pipes_and_waits();
  passing(SOCK_STREAM);
  passing(SOCK_SEQPACKET);
  passing(SOCK_DGRAM);
  named_pipes();
  forms_of_addresses(AF_INET);
  foreign_addresses();
}
