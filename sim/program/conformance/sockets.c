// TCP, UDP and Unix sockets on the loopback address, pipes, and waiting for them.
#include "see.c"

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
  SEE(select(64, &reads, NULL, NULL, NULL) + FD_ISSET(counter, &reads));
  SEE(close(ends[0]) + events_of(ends[1]));
  SEE(write(ends[1], "x", 1));
  SEE(events_of(ends[0]));
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  SEE(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000000}}, NULL));
  SEE(timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL));
  SEE(read(timer, buffer, 8) + buffer[0] + events_of(timer));
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  tcp();
  datagrams_and_unix();
  messages();
  pipes_and_waits();
}
