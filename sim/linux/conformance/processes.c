// Processes, threads and signals.
#include "see.c"

#include <pthread.h>
#include <setjmp.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/time.h>

static volatile int caught, ends[2];
static sigjmp_buf escape;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static long sum;

static void count(int signal) { caught = signal; }
static void feed(int signal) { caught = signal + (int)write(ends[1], "x", 1); }
static void leave(int signal, siginfo_t* info, void* context) {
  siglongjmp(escape, signal + (info->si_addr == unmapped && context != NULL));
}

// It repeats, since on a busy machine the first may come before the call that it is to interrupt.
static void catch_alarm(void (*handler)(int), int flags) {
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 200000}, {0, 200000}}, NULL);
}

static void signals(void) {
  sigset_t set, none;
  sigemptyset(&none);
  sigemptyset(&set);
  sigaddset(&set, SIGUSR1);
  SEE(signal(SIGKILL, count));
  signal(SIGUSR1, count);
  SEE(sigprocmask(SIG_BLOCK, &set, NULL) + raise(SIGUSR1) + caught);
  SEE(sigsuspend(&none));
  SEE(caught);
  SEE(kill(getpid(), SIGUSR1) + kill(getpid(), SIGUSR1) + sigwaitinfo(&set, NULL));
  SEE(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}));
  SEE(raise(SIGUSR1) + read(signalfd(-1, &set, 0), buffer, 999) + buffer[0]);
  SEE(pipe((int*)ends));
  catch_alarm(count, 0);
  SEE(read(ends[0], buffer, 1));
  catch_alarm(feed, SA_RESTART);
  SEE(read(ends[0], buffer, 1));
  catch_alarm(count, SA_RESTART);
  SEE(sleep(100) > 50);
  alarm(0);
  sigaltstack(&(stack_t){buffer, 0, sizeof buffer}, NULL);
  sigaction(SIGSEGV,
            &(struct sigaction){.sa_sigaction = leave, .sa_flags = SA_SIGINFO | SA_ONSTACK}, NULL);
  const int escaped = sigsetjmp(escape, 1);
  if (escaped == 0) *(char*)unmapped = 0;
  SEE(escaped);
}

static void processes(void) {
  int* const shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  SEE(wait(NULL));
  pid_t child = fork();
  if (child == 0) _exit(*shared = caught = 3);
  SEE(status_of(child));
  SEE(*shared * 100 + caught);
  if ((child = fork()) == 0) pause();
  SEE(waitpid(child, NULL, WNOHANG) + kill(child, SIGTERM));
  SEE(status_of(child));
  SEE(kill(child, 0));
  if ((child = fork()) == 0) raise(SIGVTALRM);
  SEE(status_of(child));
  if ((child = fork()) == 0) _exit(setsid() == getpid() && setsid() == -1);
  SEE(status_of(child));
  SEE(execl("/no/such/program", "x", NULL));
  SEE(execl(".", "x", NULL));
  SEE(system("echo piped | cat > out; exit 7"));
  SEE(fread(buffer, 1, 99, popen("cat out", "r")));
}

static void shared_memory(void) {
  struct shmid_ds status;
  SEE(shmget(IPC_PRIVATE, 0, 0600));
  const int id = shmget(IPC_PRIVATE, 5000, 0600);
  char* const bytes = shmat(id, NULL, 0);
  SEE(shmctl(id, IPC_RMID, NULL));
  const pid_t child = fork();
  if (child == 0) _exit(shmctl(id, IPC_STAT, &status) + (bytes[4999] = (char)status.shm_nattch));
  SEE(status_of(child) + bytes[4999]);
  SEE(shmctl(id, IPC_STAT, &status) + status.shm_segsz + status.shm_nattch);
  SEE(shmdt(bytes + 4096));
  SEE(shmdt(bytes) + shmctl(id, IPC_STAT, &status));
}

static void* add(void* amount) {
  for (int i = 0; i < 100; ++i) {
    pthread_mutex_lock(&lock);
    const long before = sum;
    sched_yield();
    sum = before + (long)amount;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&lock);
  }
  return amount;
}

static void threads(void) {
  pthread_t all[3];
  for (long i = 0; i < 3; ++i) pthread_create(&all[i], NULL, add, (void*)(i + 1));
  pthread_mutex_lock(&lock);
  while (sum < 600) pthread_cond_wait(&changed, &lock);
  SEE(pthread_cond_timedwait(&changed, &lock, &(struct timespec){1, 0}));
  pthread_mutex_unlock(&lock);
  for (int i = 0; i < 3; ++i) {
    void* result = NULL;
    pthread_join(all[i], &result);
    SEE(sum + (long)result);
  }
}

static void* meet(void* barrier) {
  pthread_barrier_wait(barrier);
  return NULL;
}

// The last thread to arrive wakes all the others with one call.
static void many_waiters(void) {
  static pthread_barrier_t barrier;
  pthread_t all[3];
  pthread_barrier_init(&barrier, NULL, 4);
  for (int i = 0; i < 3; ++i) pthread_create(&all[i], NULL, meet, &barrier);
  usleep(20000);
  meet(&barrier);
  const struct timespec deadline = {time(NULL) + 20, 0};
  for (int i = 0; i < 3; ++i) SEE(pthread_timedjoin_np(all[i], NULL, &deadline));
}

static void stops(void) {
  int status = 0;
  siginfo_t info;
  const pid_t child = fork();
  if (child == 0) _exit(raise(SIGSTOP) + poll(NULL, 0, 100000));
  SEE(waitpid(child, &status, WUNTRACED) - child + status);
  SEE(waitpid(child, &status, WUNTRACED | WCONTINUED | WNOHANG));
  SEE(kill(child, SIGCONT) + waitpid(child, &status, WCONTINUED) - child + status);
  SEE(usleep(10000) + kill(child, SIGSTOP) + waitid(P_PID, child, &info, WSTOPPED | WNOWAIT));
  SEE(info.si_code * 100 + info.si_status);
  SEE(kill(child, SIGCONT) + usleep(10000) + waitpid(child, &status, WNOHANG));
  SEE(kill(child, SIGKILL) + status_of(child));
}

static void* take(void* mutex) {
  pthread_mutex_lock(mutex);
  return mutex;
}

static void robust_mutexes(int protocol) {
  pthread_mutex_t* const mutex =
      mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t how;
  pthread_mutexattr_init(&how);
  pthread_mutexattr_setpshared(&how, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&how, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setprotocol(&how, protocol);
  SEE(pthread_mutex_init(mutex, &how));
  pthread_t owner;
  SEE(pthread_create(&owner, NULL, take, mutex) + pthread_join(owner, NULL));
  SEE(pthread_mutex_trylock(mutex));
  SEE(pthread_mutex_consistent(mutex) + pthread_mutex_unlock(mutex));
  enum { kUnlocks, kDies, kExecutes };
  for (int end = kUnlocks; end <= kExecutes; ++end) {
    const pid_t child = fork();
    if (child == 0) {
      pthread_mutex_lock(mutex);
      write(ends[1], "x", 1);
      usleep(20000);
      if (end == kUnlocks) pthread_mutex_unlock(mutex);
      if (end == kExecutes) execl("/bin/true", "true", NULL);
      raise(SIGKILL);
    }
    SEE(read(ends[0], buffer, 1) + pthread_mutex_lock(mutex));
    pthread_mutex_consistent(mutex);
    SEE(pthread_mutex_unlock(mutex) + status_of(child));
  }
}

int main(void) {
  signals();
  processes();
  shared_memory();
  threads();
  many_waiters();
  stops();
  pipe((int*)ends);
  robust_mutexes(PTHREAD_PRIO_NONE);
  robust_mutexes(PTHREAD_PRIO_INHERIT);
}
