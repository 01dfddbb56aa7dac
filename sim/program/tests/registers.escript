%% Registers in Erlang: GET /KEY and PUT /KEY/VALUE on port 8080, with a synced file for each key.
-module(registers).
-export([main/1]).

main(_) ->
    register(store, spawn_link(fun store/0)),
    {ok, Listener} = gen_tcp:listen(8080, [{packet, http}, {active, false}, {reuseaddr, true}]),
    accept(Listener).

accept(Listener) ->
    {ok, Socket} = gen_tcp:accept(Listener),
    spawn(fun() -> serve(Socket, none) end),
    accept(Listener).

serve(Socket, Words) ->
    case gen_tcp:recv(Socket, 0) of
        {ok, {http_request, _, {abs_path, Path}, _}} -> serve(Socket, string:lexemes(Path, "/"));
        {ok, http_eoh} -> store ! {Socket, Words}, serve(Socket, none);
        {ok, _Header} -> serve(Socket, Words);
        {error, _} -> gen_tcp:close(Socket)
    end.

store() ->
    receive {Socket, Words} ->
        Body = answer(Words),
        Length = integer_to_list(byte_size(Body)),
        gen_tcp:send(Socket, ["HTTP/1.1 200 OK\r\nContent-Length: ", Length, "\r\n\r\n", Body])
    end,
    store().

answer([Key, Value]) ->
    ok = file:write_file("next", Value, [sync]),
    ok = file:rename("next", Key),
    answer([Key]);
answer([Key]) ->
    {ok, File} = file:open(Key, [append, raw]),
    ok = file:sync(File),
    ok = file:close(File),
    {ok, Value} = file:read_file(Key),
    Value.
