// What a process learns of its machine and of itself: clocks, timers, ids, limits and interfaces.
#include "see.c"

#include <ifaddrs.h>
#include <linux/capability.h>
#include <linux/membarrier.h>
#include <net/if.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <time.h>

static void clocks(void) {
  struct timespec before, after;
  struct timeval wall;
  SEE(clock_gettime(99, &before));
  SEE(clock_gettime(CLOCK_MONOTONIC, &before) + clock_getres(CLOCK_MONOTONIC, &after) +
      after.tv_sec);
  SEE(syscall(SYS_nanosleep, &(struct timespec){0, 2000000}, NULL));
  SEE(syscall(SYS_nanosleep, &(struct timespec){-1, 0}, NULL));
  SEE(clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &before, NULL));
  clock_gettime(CLOCK_MONOTONIC, &after);
  SEE((after.tv_sec - before.tv_sec) * 1000000000 + after.tv_nsec - before.tv_nsec >= 2000000);
  SEE(gettimeofday(&wall, NULL) + (labs(time(NULL) - wall.tv_sec) < 5));
  SEE(syscall(SYS_gettimeofday, &wall, NULL) + (labs(syscall(SYS_time, NULL) - wall.tv_sec) < 5));
  SEE(times(&(struct tms){0}) != -1);
}

static void timers(void) {
  sigset_t alarms, pending;
  sigemptyset(&alarms);
  sigaddset(&alarms, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarms, NULL);
  struct itimerval left;
  SEE(alarm(1000) + getitimer(ITIMER_REAL, &left) + (left.it_value.tv_sec > 900) +
      (alarm(0) > 900));
  SEE(getitimer(9, &left));
  timer_t timer;
  siginfo_t info;
  struct itimerspec state;
  struct sigevent event = {.sigev_signo = SIGALRM, .sigev_value = {.sival_int = 42}};
  SEE(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SEE(timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000}}, NULL));
  SEE(sigwaitinfo(&alarms, &info) + info.si_code * 100 + info.si_int * 1000);
  SEE(timer_gettime(timer, &state) + state.it_value.tv_nsec + timer_getoverrun(timer));
  SEE(timer_delete(timer) + timer_delete(timer));
  SEE(timerfd_gettime(timerfd_create(CLOCK_REALTIME, 0), &state) + state.it_value.tv_sec);
  SEE(timerfd_gettime(0, &state));
  SEE(sigqueue(getpid(), SIGALRM, (union sigval){7}) + sigpending(&pending) +
      sigismember(&pending, SIGALRM) + sigwaitinfo(&alarms, &info) + info.si_int);
  SEE(syscall(SYS_rt_tgsigqueueinfo, getpid(), gettid(), SIGALRM, &info) +
      sigwaitinfo(&alarms, NULL));
  SEE(syscall(SYS_tkill, gettid(), SIGALRM) + sigwaitinfo(&alarms, NULL));
  SEE(syscall(SYS_tkill, 0, SIGALRM));
}

static void ids(void) {
  unsigned real, effective, saved;
  SEE(getresuid(&real, &effective, &saved) + (real == getuid()) + (effective == geteuid()));
  SEE(getresgid(&real, &effective, &saved) + (real == getgid()) + (effective == getegid()));
  SEE(setuid(getuid()) + setgid(getgid()) + setreuid(-1, -1) + setregid(-1, -1));
  SEE(setresuid(-1, -1, -1) + setresgid(-1, -1, -1) + (getgroups(0, NULL) >= 0));
  SEE((getpgid(0) == getpgrp()) + (getsid(0) >= 0));
  SEE(getpgid(1 << 30));
  SEE(syscall(SYS_capset, (unsigned[]){_LINUX_CAPABILITY_VERSION_3, 0}, (unsigned[6]){0}));
  const pid_t parent = getpid();
  pid_t child = syscall(SYS_fork);
  if (child == 0) _exit((getppid() == parent) + setpgid(0, 0) + 2 * (getpgrp() == getpid()));
  siginfo_t info;
  SEE(waitid(P_PID, child, &info, WEXITED | WNOWAIT) + info.si_code * 100 + info.si_status);
  SEE(status_of(child));
  SEE(waitid(P_ALL, 0, &info, WEXITED));
  if ((child = vfork()) == 0) _exit(4);  // NOLINT: this call is under test
  SEE(status_of(child));
}

static void resources(void) {
  struct rlimit limit;
  struct utsname names;
  struct sysinfo machine;
  cpu_set_t processors;
  SEE(syscall(SYS_getrlimit, RLIMIT_NOFILE, &limit));
  SEE(syscall(SYS_setrlimit, RLIMIT_NOFILE, &(struct rlimit){limit.rlim_max + 1, limit.rlim_max}));
  SEE(syscall(SYS_setrlimit, RLIMIT_NOFILE, &(struct rlimit){20, limit.rlim_max}) + dup2(1, 20));
  SEE(getrusage(RUSAGE_SELF, &(struct rusage){0}) + getrusage(9, &(struct rusage){0}));
  SEE(uname(&names) + strcmp(names.sysname, "Linux") + sysinfo(&machine) + (machine.totalram > 0));
  SEE(getrandom(buffer, 9, 0));
  SEE(getrandom(buffer, 9, 99));
  SEE(prctl(PR_SET_PDEATHSIG, 99));
  SEE(prctl(PR_GET_DUMPABLE) + (prctl(PR_GET_SECUREBITS) >= 0));
  SEE(sched_getaffinity(0, sizeof processors, &processors) +
      sched_setaffinity(0, sizeof processors, &processors) + syscall(SYS_getcpu, NULL, NULL, NULL));
  struct sched_param priority;
  SEE(sched_getparam(0, &priority) + sched_setparam(0, &priority) + priority.sched_priority);
  SEE(sched_setscheduler(0, sched_getscheduler(0), &priority));
  SEE(sched_get_priority_min(SCHED_OTHER) + sched_get_priority_max(SCHED_OTHER));
  SEE(setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0)));
  SEE(setpriority(PRIO_PROCESS, 0, 99) + getpriority(PRIO_PROCESS, getpid()));
  CPU_ZERO(&processors);
  SEE(sched_setaffinity(0, sizeof processors, &processors));
  CPU_SET(sched_getcpu(), &processors);
  SEE(sched_setaffinity(0, sizeof processors, &processors) +
      sched_getaffinity(0, sizeof processors, &processors) + CPU_COUNT(&processors));
}

static void interfaces(void) {
  struct ifaddrs* all = NULL;
  SEE(getifaddrs(&all));
  for (; all != NULL; all = all->ifa_next)
    if (strcmp(all->ifa_name, "lo") == 0 && all->ifa_addr != NULL &&
        all->ifa_addr->sa_family == AF_INET)
      SEE(((struct sockaddr_in*)all->ifa_addr)->sin_addr.s_addr + (all->ifa_flags & IFF_LOOPBACK));
  SEE(if_nametoindex("lo") + strcmp(if_indextoname(1, buffer), "lo"));
  const int fd = socket(AF_INET, SOCK_DGRAM, 0);
  struct ifreq first;
  struct ifconf list = {sizeof first, {(char*)&first}};
  SEE(ioctl(fd, SIOCGIFCONF, &list) + list.ifc_len + strcmp(first.ifr_name, "lo"));
  SEE(ioctl(fd, SIOCGIFFLAGS, &first) + (first.ifr_flags & (IFF_UP | IFF_LOOPBACK)));
  SEE(ioctl(fd, SIOCGIFHWADDR, &first) + first.ifr_hwaddr.sa_family);
  SEE(ioctl(fd, SIOCGIFADDR, &(struct ifreq){.ifr_name = "none"}));
}

static void* rename_thread(void* name) {
  SEE(prctl(PR_GET_NAME, buffer) + strcmp(buffer, "first"));
  SEE(prctl(PR_SET_NAME, name) + prctl(PR_GET_NAME, buffer) + strlen(buffer));
  return name;
}

static void threads(void) {
  pthread_t other;
  SEE(prctl(PR_SET_NAME, unmapped));
  SEE(prctl(PR_SET_NAME, "first"));
  pthread_create(&other, NULL, rename_thread, "a name that is too long");
  pthread_join(other, NULL);
  SEE(prctl(PR_GET_NAME, buffer) + strcmp(buffer, "first"));
  SEE(read(open("/proc/self/comm", O_RDONLY), buffer, 99));
  SEE(syscall(SYS_membarrier, MEMBARRIER_CMD_QUERY, 0, 0) & MEMBARRIER_CMD_PRIVATE_EXPEDITED);
  SEE(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0));
  SEE(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0));
  SEE(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0));
  SEE(syscall(SYS_membarrier, 3, 0, 0));
}

int main(void) {
  clocks();
  timers();
  ids();
  interfaces();
  resources();
  threads();
}
