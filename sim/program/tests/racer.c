// Two workers each book the last seat if it is free. The check and the booking are locked, but not
// together, and no system call lies between them. With the argument `fork` the workers are
// processes; with another one, book() comes from that library, which is loaded again in each round.
#include <assert.h>
#include <dlfcn.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

struct hall {
  atomic_flag lock;
  int booked;
};

static int add(struct hall* hall, int seats) {
  while (atomic_flag_test_and_set(&hall->lock)) __builtin_ia32_pause();
  const int booked = hall->booked += seats;
  atomic_flag_clear(&hall->lock);
  return booked;
}

void confirm(struct hall* hall) {
#ifdef SOUND
  if (add(hall, 1) > 1) add(hall, -1);
#else
  add(hall, 1);
#endif
}

void* book(void* hall) {
  if (add(hall, 0) == 0) confirm(hall);
  return NULL;
}

static void race_processes(struct hall* hall) {
  for (int i = 0; i < 2; ++i)
    if (fork() == 0) book(hall), _exit(0);
  for (int status; wait(&status) > 0;) assert(status == 0);
}

static void race_threads(struct hall* hall, const char* path) {
  void* const library = path ? dlopen(path, RTLD_NOW) : NULL;
  pthread_t workers[2];
  for (int i = 0; i < 2; ++i)
    pthread_create(&workers[i], NULL, path ? dlsym(library, "book") : book, hall);
  for (int i = 0; i < 2; ++i) pthread_join(workers[i], NULL);
  if (path) dlclose(library);
}

int main(int argc, char** argv) {
  struct hall* const hall =
      mmap(NULL, sizeof *hall, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  for (int round = 0; round < 3; ++round, hall->booked = 0) {
    usleep(5000);
    if (argc > 1 && strcmp(argv[1], "fork") == 0)
      race_processes(hall);
    else
      race_threads(hall, argv[1]);
    assert(hall->booked == 1);
  }
  pause();
}
