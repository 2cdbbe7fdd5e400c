using System.Collections.Concurrent;
using RaftTorture.Running.Files;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>
/// A target file and the version selected by <c>--system FILE@1.3</c>. In the file, <c>{version:1.4}</c> stands for that version, with 1.4
/// as the default; <c>{version}</c> has no default. If the file has neither, the text after the @ must be a folder, which is a
/// <see cref="Checkout"/>, or the path of a program, which replaces the one in <c>command</c>.
/// </summary>
/// <param name="Version">A version, a folder, the path of a program, or null for the default.</param>
internal sealed partial record TargetSource(string File, string? Version)
{
    /// <summary>By version command. A file is read many times, and a command may take long.</summary>
    private static readonly ConcurrentDictionary<string, System.Version?> Installed = new();

    /// <summary>Both versions of a mixed cluster. They share their options, so the older one decides the defaults.</summary>
    public ImmutableArray<string> Versions { get; init; } = [];

    /// <summary>Whether the file may lack what <c>target check</c> can find by experiment.</summary>
    public bool MayBeIncomplete { get; init; }

    /// <param name="plan">Sets the options of the file; null for their defaults.</param>
    /// <param name="inCode">See <see cref="TargetYaml.Parse"/>.</param>
    /// <exception cref="PlanException">The file cannot be read, or is invalid. The message has the line and the problem.</exception>
    public TargetFile Read(Plan? plan = null, TargetFile? inCode = null) => Parse(ReadWithDefaults(), plan, inCode);

    /// <summary>The options that the file has.</summary>
    /// <inheritdoc cref="Read"/>
    public ImmutableArray<SystemOption> ReadOptions() => OptionPlaceholder.In(Fill(ReadWithDefaults()), File);

    private TargetFile Parse(string yaml, Plan? plan, TargetFile? inCode)
    {
        var filled = OptionPlaceholder.Fill(Fill(yaml), plan);
        var target = TargetYaml.Parse(filled, File, inCode, MayBeIncomplete);
        if (Version is null || UsesVersion(yaml, plan))
            return target;
        if (Version.AsSpan().ContainsAny('{', '}'))
            throw new PlanException($"the path {Version} has a brace, which would begin a placeholder: rename it, or name a link to it");
        if (!Directory.Exists(Version))
            return WithProgram(target, Version);
        if (target.Image is not null || target.Containers.Compose is not null)
            throw new PlanException($"the folder {Version} would run the same images as {File}: let {{version}} choose their tag");
        var checkout = Checkout.Find(Version, File);
        return checkout.MoveDirectory(TargetYaml.Parse(filled, File, inCode, MayBeIncomplete, checkout));
    }

    private string ReadWithDefaults()
    {
        var yaml = ReadText();
        var sources = Versions.Select(version => this with { Version = version }).DefaultIfEmpty(this);
        return OptionPlaceholder.ChooseDefaults(yaml, () => sources.Select(source => source.FindInstalled(yaml)).Order().First());
    }

    /// <summary>The version that <c>version-command</c> prints; null if there is none. The run itself reports why.</summary>
    private System.Version? FindInstalled(string yaml)
    {
        try
        {
            var program = DescribedSystem.InstallationOf(Parse(OptionPlaceholder.ChooseDefaults(yaml, () => null), null, null));
            return program.VersionCommand.IsEmpty ? null : Installed.GetOrAdd(string.Join('\0', program.VersionCommand), _ =>
            {
                var line = Task.Run(() => program.VerifyAsync(CancellationToken.None)).GetAwaiter().GetResult();
                return System.Version.TryParse(VersionNumber().Match(line ?? "").Value, out var version) ? version : null;
            });
        }
        catch (Exception failure) when (failure is ClusterException or PlanException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether the version changes what is tested. It does not in a comment, or in a field that only describes the system.
    /// </summary>
    private bool UsesVersion(string yaml, Plan? plan)
    {
        const string mark = "version-placeholder";
        var fields = (YamlMappingNode)YamlFile.RootOf(OptionPlaceholder.Fill(Place().Replace(yaml, mark), plan), File);
        return fields.Where(field => $"{field.Key}" is not ("name" or "install" or "version-command" or "expected"))
            .Any(field => field.Value.AllNodes.OfType<YamlScalarNode>().Any(text => $"{text}".Contains(mark, StringComparison.Ordinal)));
    }

    private string ReadText()
    {
        try
        {
            return YamlFile.Read(File);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new PlanException($"the target file {File} cannot be read: {failure.Message}", failure);
        }
    }

    private string Fill(string yaml) => Place().Replace(yaml, place => (Version, place.Groups["default"].Value) switch
    {
        ({ } version, _) when version.Any("\"'\\{}\n".Contains) =>
            throw new PlanException($"the version '{version}' cannot be put into {File}: it has a quote, a backslash or a brace"),
        ({ } version, _) => version,
        (_, "") when IsInComment(yaml, place.Index) => place.Value,
        (_, "") => throw new PlanException($"{File} has no default version: name one, as in {File}@1.4, or write it into {place.Value}"),
        (_, var byDefault) => byDefault,
    });

    /// <summary>Replaces the nodes' program, and also that of the version command if it runs the same one.</summary>
    private TargetFile WithProgram(TargetFile target, string program)
    {
        if (!SystemName.IsPath(program) || target.Command is not [{ Words: [var before] }, ..])
        {
            throw new PlanException(
                $"{File} has no versions: name an existing folder or the path of a program, "
                + "or write {version:1.4} where the file names the version, 1.4 being the default");
        }

        var argument = new Argument([new TextTemplate(program)], IsForEachOther: false);
        var isSameProgram = target.VersionCommand is [{ Words: [var first] }, ..] && first == before;
        return target with
        {
            Command = target.Command.SetItem(0, argument),
            VersionCommand = isSameProgram ? target.VersionCommand.SetItem(0, argument) : [],
        };
    }

    /// <summary>Whether a comment begins before this place in its line.</summary>
    private static bool IsInComment(string yaml, int place) =>
        $" {yaml[(yaml.LastIndexOf('\n', place) + 1)..place]}".Contains(" #", StringComparison.Ordinal);

    [GeneratedRegex(@"\{version(:(?<default>[^{}]*))?\}", RegexOptions.ExplicitCapture)]
    private static partial Regex Place();

    [GeneratedRegex(@"\d+(\.\d+){1,2}", RegexOptions.ExplicitCapture)]
    private static partial Regex VersionNumber();
}
