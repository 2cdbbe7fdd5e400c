using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Docker.Compose;

/// <summary>The Docker Compose that is installed here.</summary>
/// <param name="Command">The program, with the arguments that precede those of Compose.</param>
internal sealed record ComposeProgram(ImmutableArray<string> Command)
{
    private const int ShownLines = 4;

    /// <summary>Finds Compose. It prefers <c>docker compose</c> to <c>docker-compose</c>.</summary>
    /// <exception cref="ClusterException">Neither is installed.</exception>
    public static async Task<ComposeProgram> FindAsync(CancellationToken cancellation)
    {
        foreach (var candidate in (ComposeProgram[])[new(["docker", "compose"]), new(["docker-compose"])])
        {
            if ((await candidate.TryRunAsync(["version", "--short"], null, cancellation)).Code == 0)
                return candidate;
        }

        throw new ClusterException("neither `docker compose` nor `docker-compose` runs here: apt-get install docker-compose");
    }

    /// <summary>Lets Compose interpret files: their overrides, anchors, variables and relative paths.</summary>
    /// <exception cref="ClusterException">A file is missing, or Compose refuses it.</exception>
    public async Task<ComposeModel> ReadAsync(IReadOnlyList<string> files, CancellationToken cancellation)
    {
        if (files.FirstOrDefault(file => !File.Exists(file)) is { } missing)
            throw new ClusterException($"the Compose file {missing} is missing");
        string[] options = ["--project-name", "raft-torture", .. files.SelectMany(file => new[] { "--file", file })];
        return new ComposeModel(await RunAsync(options, ["config"], null, cancellation));
    }

    /// <param name="input">Its standard input; null for none.</param>
    /// <returns>Its standard output.</returns>
    /// <exception cref="ClusterException">It failed. The message has its last lines.</exception>
    public async Task<string> RunAsync(string[] options, string[] command, string? input, CancellationToken cancellation)
    {
        var end = await TryRunAsync([.. options, .. command], input, cancellation);
        var lines = end.Error.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return end.Code == 0
            ? end.Output
            : throw new ClusterException(
                $"`{string.Join(' ', [.. Command, .. command])}` failed: {string.Join(" | ", lines.TakeLast(ShownLines))}");
    }

    private async Task<ProgramEnd> TryRunAsync(string[] arguments, string? input, CancellationToken cancellation)
    {
        try
        {
            await using var here = new OwnKernel();
            return await here.AskAsync(new RunProgram(Command[0], [.. Command[1..], .. arguments], input), cancellation);
        }
        catch (KernelException missing)
        {
            return new ProgramEnd(-1, "", missing.Message);
        }
    }
}
