"""A client of OpenLDAP. Each key is an entry, and its value is the attribute `description`.

The arguments are the addresses for reads and for writes. Without them, it prints the first
entries, for slapadd.
"""
import sys

import ldap  # type: ignore

BASE = "o=test"
KEYS = 300  # so that crossed writes change an entry, rather than both add it


def answer(server: ldap.ldapobject.LDAPObject, verb: str, key: str, value: str = "") -> str:
    name = f"cn={key},{BASE}"
    try:
        if verb == "read":
            entry = server.search_s(name, ldap.SCOPE_BASE)[0][1]
            return f"ok {entry.get('description', [b''])[0].decode()}"
        server.modify_s(name, [(ldap.MOD_REPLACE, "description", [value.encode()])])
    except ldap.NO_SUCH_OBJECT:
        return "ok" if verb == "read" else "fail no such entry"
    return "ok"


def main() -> None:
    if len(sys.argv) == 1:
        print(f"dn: {BASE}\nobjectClass: organization\n")
        for number in range(KEYS):
            print(f"dn: cn=k{number},{BASE}\nobjectClass: device\n")
        return
    for line in sys.stdin:
        try:
            server = ldap.initialize("ldap://" + sys.argv[1 if line.startswith("read") else 2])
            server.simple_bind_s(f"cn=admin,{BASE}", "test")
            print(answer(server, *line.split()), flush=True)
        except ldap.LDAPError as error:
            print("unknown", type(error).__name__, flush=True)


main()
