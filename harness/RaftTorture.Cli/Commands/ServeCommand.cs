using Microsoft.AspNetCore.Connections;
using RaftTorture.Cli.Serving;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture serve</c>: shows the store in a browser.</summary>
internal static class ServeCommand
{
    public static Command Create()
    {
        var store = CommonOptions.Store();
        var port = CommonOptions.WithDefault("--port", "PORT", "The port on 127.0.0.1; 0 for any free one.", 8080)
            .Within(0, 65535, "is not a port: give 0 to 65535");
        port.Aliases.Add("-p");
        var command = new DocumentedCommand("serve", "Show all runs and their files in a browser, on this machine only.")
        {
            new Example("raft-torture serve --port 8000", "Shows ./store at http://127.0.0.1:8000."),
            { "Options", store, port },
        };
        command.SetAction(async parsed =>
        {
            var folder = parsed.ExistingStore(store);
            await using var server = await StartAsync(folder, parsed.GetValue(port));
            parsed.Output.WriteLine($"{server.Address} shows {Path.GetFullPath(folder)}. Press Ctrl-C to stop.");
            using var interrupt = new Interrupt("Stopping.");
            await Task.Delay(Timeout.Infinite, interrupt.Token).ContinueWith(_ => { }, TaskScheduler.Default);
            return ExitCode.Valid;
        });
        return command;
    }

    private static async Task<StoreServer> StartAsync(string store, int port)
    {
        try
        {
            return await StoreServer.StartAsync(store, port);
        }
        catch (IOException failure) when (failure.InnerException is AddressInUseException)
        {
            throw new PlanException($"another program uses port {port}: name another with --port, or 0 for any free one", failure);
        }
    }
}
