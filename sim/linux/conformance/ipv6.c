// IPv6 on the loopback address. It prints nothing where the real kernel has none.
#include "addresses.c"

#include <arpa/inet.h>

static struct sockaddr_in6 place;
#define PLACE (struct sockaddr*)&place, sizeof place

static void aim_at(const char* address) {
  place.sin6_family = AF_INET6;
  inet_pton(AF_INET6, address, &place.sin6_addr);
}

static int bound(int type, const char* address, int only) {
  const int fd = socket(AF_INET6, type, 0);
  setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only);
  place.sin6_port = 0;
  aim_at(address);
  if (bind(fd, PLACE) != 0) return -1;
  getsockname(fd, (struct sockaddr*)&place, &(socklen_t){sizeof place});
  return fd;
}

static void show_ends(int fd) {
  for (int is_peer = 0; is_peer < 2; ++is_peer) {
    struct sockaddr_in6 end = {0};
    socklen_t size = sizeof end;
    SEE(syscall(is_peer ? SYS_getpeername : SYS_getsockname, fd, &end, &size) + size);
    puts(inet_ntop(AF_INET6, &end.sin6_addr, buffer, INET6_ADDRSTRLEN));
  }
}

// The connections that are made tell which versions the listener has.
static void streams(const char* address, int only) {
  const int listener = bound(SOCK_STREAM, address, only);
  const struct sockaddr_in old = {AF_INET, place.sin6_port, {htonl(INADDR_LOOPBACK)}, {0}};
  SEE(listen(listener, 8));
  SEE(setsockopt(listener, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only));
  SEE(connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr*)&old, sizeof old));
  SEE(connect(socket(AF_INET6, SOCK_STREAM, 0), (struct sockaddr*)&old, sizeof old));
  for (int is_mapped = 0; is_mapped < 2; ++is_mapped) {
    const int near = socket(AF_INET6, SOCK_STREAM, 0);
    aim_at(is_mapped ? "::ffff:127.0.0.1" : "::1");
    SEE(connect(near, PLACE));
    if (events_of(near) == POLLOUT) show_ends(near);
  }
  show_ends(accept(listener, NULL, NULL));
  SEE(bind(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr*)&old, sizeof old));
  SEE(bind(socket(AF_INET6, SOCK_DGRAM, 0), (struct sockaddr*)&old, sizeof old));
}

static void datagrams(void) {
  const int sender = socket(AF_INET6, SOCK_DGRAM, 0);
  show_ends(sender);
  for (int is_mapped = 0; is_mapped < 2; ++is_mapped) {
    const int receiver = bound(SOCK_DGRAM, is_mapped ? "::ffff:127.0.0.1" : "::1", 0);
    struct sockaddr_in6 from;
    socklen_t size = sizeof from;
    SEE(sendto(sender, "ping", 4, 0, PLACE));
    SEE(recvfrom(receiver, buffer, 9, 0, (struct sockaddr*)&from, &size));
    puts(inet_ntop(AF_INET6, &from.sin6_addr, buffer, INET6_ADDRSTRLEN));
    SEE(sendto(receiver, "pong!", 5, 0, (struct sockaddr*)&from, size) + read(sender, buffer, 9));
  }
  show_ends(sender);
}

int main(void) {
  if (bound(SOCK_STREAM, "::1", 0) < 0) return 0;
  SEE(bound(SOCK_STREAM, "2001:db8::1", 0));
  SEE(bound(SOCK_STREAM, "::ffff:127.0.0.1", 1));
  streams("::1", 0);
  streams("::ffff:127.0.0.1", 0);
  datagrams();
  forms_of_addresses(AF_INET6);
}
