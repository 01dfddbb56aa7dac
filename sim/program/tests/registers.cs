// Registers in ASP.NET Core: GET /KEY and PUT /KEY/VALUE, with a synced file for each key.
using System.IO;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

var server = WebApplication.CreateSlimBuilder(args).Build();
server.Run(context => context.Response.WriteAsync(Answer(context.Request.Path.Value.Split('/'))));
server.Run("http://0.0.0.0:8080");

string Answer(string[] words) {
  lock (server) {
    if (words is [_, var key, var value]) {
      File.WriteAllText("next", value);
      Sync("next");
      File.Move("next", key, overwrite: true);
    }
    Sync(words[1]);
    return File.ReadAllText(words[1]);
  }
}

static void Sync(string path) {
  using var file = File.Open(path, FileMode.OpenOrCreate);
  file.Flush(flushToDisk: true);
}
