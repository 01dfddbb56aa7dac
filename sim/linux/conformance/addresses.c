// Included by sockets.c and ipv6.c: which forms of an address the calls accept. Each address is the
// wildcard or the loopback address.
#include "see.c"

#include <arpa/inet.h>

union any_address {
  struct sockaddr any;
  struct sockaddr_in four;
  struct sockaddr_in6 six;
  char bytes[200];
};

// Only `family` says what the address is. Its layout is that of `domain`, unless it is of IPv4.
static union any_address address_with(int domain, int family, int is_wildcard, in_port_t port) {
  union any_address made = {.bytes = ""};
  made.four.sin_family = family, made.four.sin_port = port;
  if (domain == AF_INET || family == AF_INET)
    made.four.sin_addr.s_addr = htonl(is_wildcard ? INADDR_ANY : INADDR_LOOPBACK);
  else
    made.six.sin6_addr = is_wildcard ? in6addr_any : in6addr_loopback;
  return made;
}

// Returns a socket that takes what is sent to the loopback address, and sets its port.
static int receiver(int domain, int type, in_port_t* port) {
  union any_address own = address_with(domain, domain, 0, 0);
  const int fd = socket(domain, type | SOCK_NONBLOCK, 0);
  bind(fd, &own.any, sizeof own.six), listen(fd, 99);
  getsockname(fd, &own.any, &(socklen_t){sizeof own});
  *port = own.four.sin_port;
  return fd;
}

static long use_address(int fd, const char* call, union any_address to, socklen_t size) {
  struct iovec byte = {"x", 1};
  if (strcmp(call, "bind") == 0) return to.four.sin_port = 0, bind(fd, &to.any, size);
  if (strcmp(call, "connect") == 0) return connect(fd, &to.any, size);
  if (strcmp(call, "sendto") == 0) return sendto(fd, "x", 1, 0, &to.any, size);
  return sendmsg(fd, &(struct msghdr){&to, size, &byte, 1}, 0);
}

static void each_form_of_address(int domain, int type, const char* call) {
  static const int families[] = {AF_UNSPEC, AF_UNIX, AF_INET, AF_INET6};
  static const socklen_t sizes[] = {0, 1, 2, 15, 16, 23, 24, 28, 128, 129};
  in_port_t port;
  const int far = receiver(domain, type, &port);
  for (int nth = 0; nth < 8; ++nth) {
    const int family = families[nth / 2], is_wildcard = nth % 2;
    printf("%s, type %d, family %d, wildcard %d:", call, type, family, is_wildcard);
    for (size_t size = 0; size < sizeof sizes / sizeof *sizes; ++size) {
      const int fd = socket(domain, type, 0);
      const long result =
          use_address(fd, call, address_with(domain, family, is_wildcard, port), sizes[size]);
      printf(" %s", result < 0 ? strerrorname_np(errno) : "ok");
      close(fd);
    }
    puts("");
  }
  close(far);
}

// A connect() to no family ends a connection, and a datagram to port 0 has no destination.
static void addresses_of_nobody(int domain) {
  in_port_t port;
  const int listener = receiver(domain, SOCK_STREAM, &port), near = socket(domain, SOCK_STREAM, 0);
  const union any_address to = address_with(domain, domain, 0, port), nobody = {.bytes = ""};
  SEE(use_address(near, "connect", to, sizeof to.six));
  poll(&(struct pollfd){listener, POLLIN, 0}, 1, -1);
  const int far = accept(listener, NULL, NULL);
  SEE(use_address(near, "connect", nobody, sizeof to.six));
  SEE(read(far, buffer, 1));
  SEE(use_address(near, "connect", to, sizeof to.six));
  const int sender = socket(domain, SOCK_DGRAM, 0);
  SEE(use_address(sender, "sendto", address_with(domain, domain, 0, 0), sizeof to.six));
  close(sender), close(far), close(near), close(listener);
}

static void forms_of_addresses(int domain) {
  static const char* const calls[] = {"bind", "connect", "sendto", "sendmsg"};
  for (int call = 0; call < 4; ++call) {
    if (call < 2) each_form_of_address(domain, SOCK_STREAM, calls[call]);
    each_form_of_address(domain, SOCK_DGRAM, calls[call]);
  }
  addresses_of_nobody(domain);
}
