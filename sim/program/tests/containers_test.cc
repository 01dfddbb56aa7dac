// Machines with an image: their files and users, in the simulator and with real processes.
#include "sim/program/tests/images_fixture.h"

#include <map>
#include "sim/program/tests/sandbox_fixture.h"

namespace quorate::sim::program::containers_test {

constexpr const char* kRoot = R"("image": "./root")";

// As an entry script does.
constexpr const char* kBecomesUser = R"sh(
    test $(id -u) = 0; test "$(pwd) $HOME $HOSTNAME" = "/ /root node-1"; test ! -e /usr/bin/cc
    mkdir /srv/store; chown app:app /srv/store; echo x >>/etc/passwd
    su app -c 'set -e; test "$(id -u) $(id -G)" = "70 71 50";
               echo 1 >/srv/store/a; echo 2 >/dev/stderr
               ! touch /srv/b; ! touch /etc/group; ! chown root /srv/store/a;
               ! su root -c true </dev/null'
    test $(stat -c %u:%g /srv/store/a) = 70:71; test ! -e /srv/b)sh";

// Links and dots stay within the image, and names that are open follow their copies.
constexpr const char* kChangesFiles = R"sh(
    test ! -e /srv/up/system.json; test -e /srv/up/etc/passwd; test -e /../../etc/group
    cd /etc; exec 3</etc/group; before=$(stat -c %i .); echo new >made; test -e /etc/made
    test $(stat -c %i .) = $before; rm group; test ! -e /etc/group; cat <&3
    test "$(cat /conf/a /one)" = "$(echo a; echo a)";
               echo b >/conf/a; rm /conf/a; test ! -e /srv/hidden/old
    ! touch /here/check.sh; test -d /store
    test -e /srv/hidden/own/lib; touch /srv/hidden/own/new /conf/empty/new
    test "$(ls /run) $(stat -c %a /run)" = "key 1777"; cat /run/key)sh";

struct Containers : Images {
  std::string keys_with_mounts() {
    run("ln -s ../../.. root/srv/up; mkdir conf root/srv/hidden; echo a >conf/a; touch "
        "root/srv/hidden/old");
    run("mkdir root/srv/hidden/own root/run; touch root/srv/hidden/own/lib root/run/old");
    return kRoot + std::string(
                       R"(, "volumes": "/store", "tmpfs": "/run",
               "mounts": {"/conf": "conf", "/one": "conf/a", "/srv/hidden": "conf",
                   "/srv/hidden/own": "{image}", "/conf/empty": "{image}", "/run/key": "conf/a"})");
  }
};

TEST_CASE_FIXTURE(Containers, "containers: root gives a folder away, and becomes another user" *
                                  Needs{"busybox"}) {
  CHECK(check(kRoot, kBecomesUser) == 0);
  CHECK(check(kRoot + std::string(R"(, "user": "app:staff", "workdir": "/new")"),
              R"sh(test "$(id -u) $(id -G) $(pwd) $HOME" = "70 50 /new /srv"; touch here)sh") == 0);
}

TEST_CASE_FIXTURE(Containers, "containers: all files can change, and none of the host does" *
                                  Needs{"busybox"}) {
  CHECK(check(keys_with_mounts(), kChangesFiles, "--files copy") == 0);
  CHECK(text_of("conf/a") == "a\n");
  CHECK(run("test -e root/etc/group && test ! -e root/etc/made") == 0);
  CHECK(text_of("copy/node-1/etc/made") == "new\n");
}

TEST_CASE_FIXTURE(Containers, "containers: real ones do the same" * Needs{"busybox"}) {
  if (!can_run_real_images()) return;
  const std::string keys = keys_with_mounts() + R"(, "failover_ms": 10, "client_image": "./root",
      "test": "sh -c 'echo {id} >{shared}/id'")";
  write("both.sh", "set -ex\n(" + std::string(kBecomesUser) + "\n)\n" + kChangesFiles);
  write("system.json", R"({"nodes": 1, "run": "sleep 99", "setup": "sh {here}/both.sh",
      "finally": "cat {shared}/id", )" +
                           keys + '}');
  CHECK_MESSAGE(run("$Q replay s.json system.json --real --tries 1") == 0, out, err);
  CHECK(text_of("conf/a") == "a\n");
}

TEST_CASE_FIXTURE(Containers,
                  "containers: what is written into the image needs a sync" * Needs{"busybox"}) {
  write("root/srv/count", "0\n");
  write("s.json",
        R"({"about": "A test.", "faults": [{"at_ms": 2000, "fault": "crash", "node": "node-1",
      "survives_percent": 0, "restart_after_ms": 1}]})");
  for (const auto& [sync, found] : {std::pair{"true", "found 0"}, {"sync", "found 0 1"}}) {
    write("system.json", R"({"nodes": 1, "image": "./root", "finally": "true", "run":
        "sh -c 'echo found $(cat /srv/count).; sleep 3; echo 1 >>/srv/count; )" +
                             std::string(sync) + R"(; sleep 999'"})");
    CHECK(run("$Q replay s.json system.json --trace") == 0);
    CHECK(says(found + std::string(".")));
  }
}

TEST_CASE_FIXTURE(Containers, "containers: each tmpfs is empty at each start" * Needs{"busybox"}) {
  write("s.json", R"({"about": "A test.", "faults": [
      {"at_ms": 100, "fault": "crash", "node": "node-1", "restart_after_ms": 1, "kills": true},
      {"at_ms": 500, "fault": "crash", "node": "node-1", "restart_after_ms": 1}]})");
  write("start", "mkdir /dev/shm/lock /run/lock; cat /run/key >/dev/shm/lock/a; sync; sleep 999");
  write("system.json", R"({"nodes": 1, "image": "./root", "finally": "sleep 1", "tmpfs": "/run",
      "mounts": {"/run/key": "s.json"}, "run": "sh -e {here}/start"})");
  CHECK_MESSAGE(run("$Q replay s.json system.json") == 0, out, err);
}

TEST_CASE_FIXTURE(Programs, "containers: a start is prepared once, until its files change") {
  compile_main(R"(
    char text[9] = "";
    read(open(argv[1], O_RDONLY), text, 8);
    fprintf(stderr, "found '%s'\n", text);
    sleep(3);
    if (argc > 2) unlink(argv[1]), symlink(argv[2], argv[1]);
    else write(open(argv[1], O_WRONLY | O_CREAT, 0600), "new", 3);
    sync();
    pause();)");
  make_root_for_host();
  REQUIRE(run("mkdir root/etc") == 0);
  write("root/etc/one", "old");
  write("root/etc/other", "new");
  write("s.json", R"({"about": "A test.", "faults": [
      {"at_ms": 10, "fault": "crash", "node": "node-1", "restart_after_ms": 1},
      {"at_ms": 4000, "fault": "crash", "node": "node-1", "restart_after_ms": 1}]})");
  for (const std::string words : {"/etc/one", "/etc/one /etc/other", "/usr/missing"}) {
    CAPTURE(words);
    write("system.json", R"({"nodes": 1, "finally": "true", "run": "{here}/node )" + words +
                             R"(", )" + kMountsOfHost + '}');
    REQUIRE_MESSAGE(run("$Q replay s.json system.json --trace --calls >trace") == 0, err);
    run("grep -o \"| found.*\" trace | tail -n 2");
    CHECK(out == (words == "/usr/missing" ? "| found ''\n| found 'new'\n"
                                          : "| found 'old'\n| found 'new'\n"));
    CHECK(run("grep 'node.*ld.so.cache' trace") == 1);
  }
}

TEST_CASE_FIXTURE(Containers,
                  "containers: a run does not depend on where the image is" * Needs{"busybox"}) {
  write("system.json",
        R"({"nodes": 1, "image": "./root", "client_image": "./root", "run": "sleep 999",
      "finally": "sh -c 'stat -c %i /bin/busybox /here/s.json; cat /proc/self/maps'"})");
  CHECK(run("mkdir -p far/away && cp -a root s.json system.json far/away && $Q replay s.json "
            "system.json --trace >near.txt && "
            "cd far/away && $Q replay s.json system.json --trace >far.txt && "
            "diff far.txt ../../near.txt") == 0);
}

TEST_CASE_FIXTURE(Containers,
                  "containers: a program is found in a mount behind a link" * Needs{"busybox"}) {
  write("start", "#!/bin/sh\nsleep 999\n");
  write("system.json", R"({"nodes": 1, "image": "./root", "finally": "true", "run": "start",
      "mounts": {"/link/start": "start"}, "env": {"PATH": "/srv:/bin"}})");
  CHECK(run("chmod +x start && ln -s srv root/link && $Q replay s.json system.json") == 0);
}

TEST_CASE_FIXTURE(Containers, "containers: a mistake in their keys is named" * Needs{"busybox"}) {
  write("tool", "");
  for (const auto& [keys, words] : std::map<std::string, std::string>{
           {R"("image": "./root")", R"(has no command, so "run" must name one)"},
           {R"("image": "./root", "run": "./tool")",
            "the one beside the system file is {here}/tool"},
           {R"("image": "./root", "run": "cc")", R"(no executable file "cc" on its PATH)"},
           {R"("image": "./root", "user": "www")", R"(/etc/passwd has no "www")"},
           {R"("image": "./root", "mounts": {"/a": "gone"})", R"(no file or folder "gone")"},
           {R"("image": "./root", "mounts": {"/dev/a": "tool"})", "is the machine's own"},
           {R"("run": "true", "hostname": "a b")", "a host name has"},
           {R"("run": "true", "secrets": {"a": "gone"})", R"(no file "gone")"},
           {R"("image": "./gone.tar")", "there is no such file"},
           {R"("run": "true", "user": "app")", R"(this needs "image")"}}) {
    write("system.json", R"({"finally": "true", )" + keys + '}');
    CHECK(run("$Q sweep system.json") == 2);
    CHECK(says(words));
  }
}

TEST_CASE_FIXTURE(Containers, "containers: chroot confines paths and programs" * Needs{"busybox"}) {
  REQUIRE(run("cp -a root jail && mv jail root && touch root/jail/inside") == 0);
  CHECK(check(kRoot, R"sh(busybox chroot /jail sh -ec 'test -e /../inside; test ! -e /jail
      cd /srv; test $(pwd -P) = /srv; /bin/touch ../../made'
      test -e /jail/made; su app -c '! busybox chroot /jail true')sh") == 0);
}

TEST_CASE_FIXTURE(Containers, "containers: any user may have many open files" * Needs{"busybox"}) {
  CHECK(check(kRoot + std::string(R"(, "user": "app")"),
              "ulimit -n 100028; ! (ulimit -n 2000000)") == 0);
}

TEST_CASE_FIXTURE(Programs, "containers: HAProxy in its jail serves from nginx's workers" *
                                Needs{"/usr/sbin/nginx"} * Needs{"/usr/sbin/haproxy"} *
                                Needs{"tini"} * Needs{"curl"}) {
  make_root_for_host();
  write("s.json", R"({"about": "A test.", "faults": [
      {"at_ms": 10, "fault": "stop", "node": "web-1", "restart_after_ms": 1}]})");
  write("nginx.conf", R"(daemon off; user www; worker_processes auto; pid /tmp/pid; events {}
      http { access_log off; server { listen 80; return 200; } })");
  write("haproxy.cfg",
        "global\n chroot /jail\n user www\n maxconn 50000\n"
        "listen front\n mode http\n bind :80\n server one web:80\n");
  write("system.json", R"({"finally": "curl -fsS -m 5 --retry 3 http://proxy/", "roles": {
      "web": {"run": "tini -s -- nginx -c {here}/nginx.conf", "volumes": "/var/lib/nginx"},
      "proxy": {"run": "haproxy -W -db -f {here}/haproxy.cfg", "volumes": "/jail"}},
      "files": {"/etc/passwd": ["www:x:33:33::/:"], "/etc/group": ["www:x:33:"]}, )" +
                           std::string(kMountsOfHost) + '}');
  CHECK_MESSAGE(run("$Q replay s.json system.json") == 0, out, err);
}

}  // namespace quorate::sim::program::containers_test
