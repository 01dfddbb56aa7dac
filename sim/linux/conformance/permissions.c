// What the mode of a file or folder lets its owner do. The simulator enforces this only for tests.
#include "see.c"

#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/un.h>

// Closes what it has opened.
static long try_open(const char* path, int flags) {
  const int file = open(path, flags, 0600);
  return file < 0 ? -1 : close(file);
}

static void try_file(int mode) {
  const int file = creat("file", 0600);
  write(file, "#!/bin/sh\n", 10), close(file), chmod("file", mode);
  printf("a file of mode %03o\n", mode);
  SEE(try_open("file", O_RDONLY));
  SEE(try_open("file", O_WRONLY));
  SEE(try_open("file", O_RDWR));
  SEE(try_open("file", O_PATH));
  SEE(try_open("link", O_RDONLY));
  SEE(access("file", R_OK));
  SEE(access("file", W_OK));
  SEE(access("file", X_OK));
  SEE(access("file", R_OK | X_OK));
  SEE(truncate("file", 10));
  const int watcher = inotify_init();
  SEE(inotify_add_watch(watcher, "file", IN_MODIFY));
  const pid_t child = fork();
  if (child == 0) close(2), execl("./file", "file", NULL), _exit(100);
  const long status = status_of(child);
  SEE(status == 0 ? 0 : status == 100 << 8 ? 1 : 2);
  close(watcher), unlink("file");
}

static void try_folder(int mode) {
  struct stat status;
  mkdir("folder", 0700), close(creat("folder/inner", 0600));
  const int above = open(".", O_RDONLY), opened = open("folder", O_RDONLY);
  chmod("folder", mode);
  printf("a folder of mode %03o\n", mode);
  SEE(try_open("folder", O_RDONLY | O_DIRECTORY));
  SEE(stat("folder/", &status));
  SEE(stat("folder/.", &status));
  SEE(stat("folder/inner", &status));
  SEE(stat("folder/missing", &status));
  SEE(stat("folder/../link", &status));
  SEE(fstatat(opened, "inner", &status, 0));
  SEE(try_open("folder/inner", O_RDWR));
  SEE(try_open("folder/new", O_WRONLY | O_CREAT));
  SEE(unlink("folder/new"));
  SEE(access("folder", X_OK));
  SEE(chdir("folder"));
  SEE(fchdir(opened));
  fchdir(above);
  SEE(rename("folder", "other/folder"));
  rename("other/folder", "folder");
  chmod("folder", 0700), unlink("folder/inner"), rmdir("folder"), close(above), close(opened);
}

static void try_socket(void) {
  const struct sockaddr_un at = {AF_UNIX, "socket"};
  const int server = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  SEE(bind(server, (const void*)&at, sizeof at) + listen(server, 1) + chmod("socket", 0500));
  SEE(connect(client, (const void*)&at, sizeof at));
  SEE(chmod("socket", 0200) + connect(client, (const void*)&at, sizeof at));
  unlink("socket");
}

int main(void) {
  enum { kNobody = 65534 };
  if (geteuid() == 0 && (setgid(kNobody) != 0 || setuid(kNobody) != 0)) return 0;
  char folder[] = "/tmp/permissions-XXXXXX";
  if (mkdtemp(folder) == NULL || chdir(folder) != 0) return 1;
  symlink("file", "link"), mkdir("other", 0700);
  // The bits of the group and of others must not help the owner.
  for (int own = 0; own <= 7; ++own) try_file(own << 6 | 077), try_folder(own << 6 | 077);
  const int file = open("new", O_RDWR | O_CREAT, 0);
  SEE(write(file, "a", 1) + pread(file, buffer, 1, 0));
  SEE(try_open("new", O_RDWR | O_CREAT));
  try_socket();
  return unlink("new") + unlink("link") + rmdir("other") + rmdir(folder);
}
