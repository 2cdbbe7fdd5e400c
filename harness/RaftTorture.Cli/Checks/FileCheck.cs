using System.Diagnostics;
using System.Text;
using RaftTorture.Checking;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;
using RaftTorture.Running;

namespace RaftTorture.Cli.Checks;

/// <summary>Runs <see cref="HistoryCheck"/> on a file, with a clock and all cores.</summary>
internal static class FileCheck
{
    /// <summary>The memory that reading may always use, whatever the limit, because the readers' buffers need it.</summary>
    private const long MinReadingBytes = 32 << 20;

    /// <exception cref="HistoryFormatException">The file is not a history, or has operations that the model does not have.</exception>
    /// <exception cref="PlanException">There is no such file, or the options do not fit it.</exception>
    /// <exception cref="TimeoutException">A limit was reached while the file was read.</exception>
    public static (CheckedFile File, IReadOnlyList<HistoryEvent> Events) Run(CheckTarget target, CheckOptions asked)
    {
        var options = asked.With(target.Expected);
        var watch = Stopwatch.StartNew();
        var deadline = TimeSpan.FromSeconds(options.DeadlineSecondsOrUsual);
        var limits = new CheckLimits(options.MemoryBytesOrUsual, () => watch.Elapsed > deadline) { ForEach = AllCores.ForEach };
        var file = Read(target, limits, options.MemoryBytes);
        var reading = watch.Elapsed;

        // An index that expects valid or invalid only asks whether the history is consistent. Such test data may be tiny or empty.
        var isTestData = target.Expected is { Validity: not Validity.Unknown };
        var result = options.Check(file, limits, requireEvidence: !isTestData);
        var model = options.Workload is { } workload
            ? ModelChoice.OfWorkload(workload)
            : new ModelChoice(options.ChosenModel ?? result.Model, result.IsModelRecognised);
        var checkedFile = new CheckedFile(target)
        {
            Verdict = result.Verdict,
            Format = HistoryFormatNames.NameOf(file.Format),
            IsPacked = result.IsPacked,
            Operations = result.Operations,
            Keys = result.Keys,
            Model = model with { Initial = result.Initial, SpansKeys = result.SpansKeys },
            Meaning = options.Meaning,
            Reading = reading,
            Judging = watch.Elapsed - reading,
            Notices = result.Notices,
        };
        return (checkedFile, result.Events);
    }

    /// <param name="maxBytes">Null for as much as the machine has.</param>
    private static HistoryFile Read(CheckTarget target, CheckLimits limits, long? maxBytes)
    {
        var clients = EtcdReport.ClientFiles(target.Path);
        if (clients.Length == 0 && !File.Exists(target.Path))
            throw new PlanException("is neither a run directory nor a history: check the path");
        var before = maxBytes is null ? 0 : GC.GetTotalMemory(forceFullCollection: true);
        var watched = limits with { IsExpired = () => limits.IsExpired() || (IsAboveLimit(collect: false) && IsAboveLimit(collect: true)) };
        try
        {
            if (clients.Length > 0)
                return EtcdReport.Read(clients, watched);
            using var bytes = File.OpenRead(target.Path);
            var file = HistoryFile.ReadWithin(bytes, watched);

            // An empty file more likely comes from a full disk than from a run without operations, unless an index names it.
            return file.Format == HistoryFormat.Empty && target.Expected is null
                ? throw new HistoryFormatException(1, "the file is empty")
                : file;
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"the {(limits.IsExpired() ? "--deadline" : "--memory")} limit was reached while reading the file");
        }

        bool IsAboveLimit(bool collect) => maxBytes is { } max && GC.GetTotalMemory(collect) - before > Math.Max(max, MinReadingBytes);
    }
}

/// <summary>The folder that one of etcd's robustness tests leaves. Its history is in a file for each client.</summary>
internal static class EtcdReport
{
    private const string FileName = "operations.json", ClientPrefix = "client-";

    /// <summary>The folder of the report that a client's file belongs to; any other path is returned as it is.</summary>
    public static string FolderOr(string path) =>
        new FileInfo(path) is { Exists: true, Name: FileName or $"{FileName}.gz", Directory: { Parent: { } report } client }
        && client.Name.StartsWith(ClientPrefix, StringComparison.Ordinal)
            ? report.FullName
            : path;

    /// <summary>Whether a file or folder at the top of a report is one that etcd's tests write.</summary>
    public static bool Has(string name) =>
        name.StartsWith(ClientPrefix, StringComparison.Ordinal) || name.StartsWith("server-", StringComparison.Ordinal)
        || name is "traffic.json" or "full-history.json" or "patched-history.json";

    /// <returns>Empty if the path is not such a folder.</returns>
    public static string[] ClientFiles(string path) => !Directory.Exists(path) ? [] :
    [
        .. Directory.EnumerateDirectories(path, $"{ClientPrefix}*").Order(StringComparer.Ordinal)
            .Select(client => TextFile.Find(Path.Combine(client, FileName))).Where(File.Exists),
    ];

    /// <exception cref="PlanException">A file is not such a history. The message names it and the line.</exception>
    public static HistoryFile Read(string[] files, CheckLimits limits)
    {
        using var all = new MemoryStream();
        var (lines, firstLines) = (0, new List<int>());
        foreach (var text in files.Select(file => Encoding.UTF8.GetBytes(TextFile.Read(file))))
        {
            firstLines.Add(lines + 1);
            all.Write([.. text, (byte)'\n']);
            lines += text.AsSpan().Count((byte)'\n') + 1;
        }

        all.Position = 0;
        try
        {
            return HistoryFile.ReadWithin(all, limits);
        }
        catch (HistoryFormatException bad)
        {
            var at = firstLines.FindLastIndex(first => first <= bad.LineNumber);
            throw new PlanException($"{files[at]}, line {bad.LineNumber - firstLines[at] + 1}: {bad.Reason}", bad);
        }
    }
}
