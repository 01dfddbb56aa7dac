// Files, names, locks and mappings.
#include "see.c"

#include <dirent.h>
#include <linux/aio_abi.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

static long size_of(const char* path) {
  struct stat status;
  return stat(path, &status) == 0 ? status.st_size : -1;
}

static void bytes(void) {
  SEE(open("a", O_RDONLY));
  const int fd = open("a", O_RDWR | O_CREAT, 0644), reader = open("a", O_RDONLY);
  SEE(open("a", O_RDWR | O_CREAT | O_EXCL, 0644));
  SEE(open("a/b", O_RDONLY));
  SEE(open("a", O_DIRECTORY));
  SEE(open(".", O_WRONLY));
  SEE(open(unmapped, O_RDONLY));
  SEE(write(fd, "hello", 5));
  SEE(write(fd, unmapped, 5));
  SEE(write(reader, "x", 1));
  SEE(pwrite(fd, "end", 3, 8190));
  SEE(pread(reader, buffer, 9000, 0) + buffer[100] + buffer[8191]);
  SEE(pread(reader, buffer, 1, -1));
  SEE(read(reader, unmapped, 1));
  SEE(lseek(fd, 0, SEEK_CUR));
  SEE(lseek(fd, -1, SEEK_SET));
  SEE(lseek(fd, -3, SEEK_END));
  SEE(writev(fd, (struct iovec[]){{"ab", 2}, {"", 0}, {"cde", 3}}, 3));
  SEE(readv(reader, (struct iovec[]){{buffer, 2}, {buffer + 9, 2}}, 2) + buffer[9]);
  SEE(ftruncate(reader, 1));
  SEE(ftruncate(fd, 2) + ftruncate(fd, 4) + pread(fd, buffer, 9, 0) + buffer[2]);
  SEE(posix_fallocate(fd, 0, 100) + size_of("a"));
  SEE(pwrite(open("a", O_WRONLY | O_APPEND | O_DSYNC), "z", 1, 0) + size_of("a"));
  SEE(sendfile(open("copy", O_WRONLY | O_CREAT, 0644), reader, &(off_t){1}, 500));
  SEE(fsync(fd) + fdatasync(reader) + fsync(open(".", O_RDONLY)));
  SEE(fsync(99));
  SEE(dup2(fd, 40) + fcntl(fd, F_DUPFD_CLOEXEC, 40) + fcntl(41, F_GETFD));
  SEE(dup3(fd, fd, 0));
  SEE(close(40) + close(40));
  SEE(close(creat("a", 0644)) + size_of("a"));
}

static void names(void) {
  SEE(mkdir("d", 0755) + mkdir("d/e", 0755) + link("a", "d/f"));
  SEE(mkdir("d", 0755));
  SEE(mkdir("x/y", 0755));
  SEE(rmdir("d"));
  SEE(rmdir("a"));
  SEE(unlink("d"));
  SEE(link("d", "g"));
  SEE(rename("d", "d/e/x"));
  SEE(rename("a", "d"));
  SEE(rename("d", "a"));
  SEE(rename("a", "d/f") + size_of("a"));
  SEE(renameat2(AT_FDCWD, "copy", AT_FDCWD, "a", RENAME_NOREPLACE));
  SEE(rename("d", "moved") + size_of("moved/e/../f"));
  SEE(symlink("moved/f", "link") + readlink("link", buffer, 5) + size_of("link"));
  SEE(open("link", O_RDONLY | O_NOFOLLOW));
  SEE(symlink("loop", "loop") + open("loop", O_RDONLY));
  SEE(readlink("a", buffer, 5));
  SEE(access("a", X_OK));
  SEE(chmod("a", 0755) + access("a", X_OK));
  struct dirent** entries;
  SEE(scandir("moved", &entries, NULL, alphasort) + entries[2]->d_type + entries[3]->d_name[0]);
  SEE(getcwd(buffer, 2) == NULL ? -1 : 0);
}

static void locks(void) {
  const int one = open("a", O_RDWR), other = open("a", O_RDWR);
  SEE(flock(one, LOCK_SH) + flock(other, LOCK_SH));
  SEE(flock(one, LOCK_EX | LOCK_NB));
  struct flock range = {.l_type = F_WRLCK, .l_start = 5, .l_len = 10};
  SEE(fcntl(one, F_OFD_SETLK, &range));
  SEE(fcntl(other, F_SETLK, &range));
  range.l_start = 0;
  SEE(fcntl(other, F_GETLK, &range) + range.l_start * 100 + range.l_len);
  SEE(close(one) + flock(other, LOCK_EX | LOCK_NB));
}

static void mappings(void) {
  const int fd = open("mapped", O_RDWR | O_CREAT, 0644), both = PROT_READ | PROT_WRITE;
  SEE(ftruncate(fd, 8192));
  char* const shared = mmap(NULL, 8192, both, MAP_SHARED, fd, 0);
  shared[1] = 7;
  SEE(pwrite(fd, "\x09", 1, 4096) + shared[4096] + pread(fd, buffer, 2, 0) + buffer[1]);
  SEE(msync(shared, 8192, MS_SYNC));
  SEE(((char*)mmap(NULL, 4096, both, MAP_PRIVATE, fd, 4096))[0]);
  SEE(mmap(NULL, 4096, both, MAP_SHARED, open("mapped", O_RDONLY), 0));
  SEE(mmap(NULL, 0, both, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  SEE(mmap(shared, 4096, both, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0));
  char* own = mmap(NULL, 8192, both, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  own[0] = own[4096] = 5;
  own = mremap(own, 4096, 1 << 20, MREMAP_MAYMOVE);
  SEE(own[0] + own[4096]);
  SEE(madvise(own, 4096, MADV_DONTNEED) + own[0]);
  SEE(mprotect(own, 4096, PROT_READ) + read(fd, own, 1));
  SEE(munmap(own, 4096) + mprotect(own, 4096, PROT_READ));
  SEE(munmap(own + 1, 4096));

  aio_context_t context = 0;
  struct iocb request = {.aio_data = 77,
                         .aio_lio_opcode = IOCB_CMD_PWRITE,
                         .aio_fildes = fd,
                         .aio_buf = (long)"abc",
                         .aio_nbytes = 3,
                         .aio_offset = 9000};
  struct io_event done;
  SEE(syscall(SYS_io_setup, 4, &context));
  SEE(syscall(SYS_io_submit, context, 1, &(struct iocb*){&request}));
  SEE(syscall(SYS_io_getevents, context, 1, 1, &done, NULL) + done.data + done.res);
  SEE(syscall(SYS_io_destroy, context) + size_of("mapped"));
}

int main(void) {
  close_range(3, ~0U, 0);
  bytes();
  names();
  locks();
  mappings();
}
