using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Plans;

/// <summary>A kind of failure that a check observes. Each check declares its symptoms in its own file.</summary>
/// <remarks>A verdict stores only the part and the stored text, so <c>Symptoms</c> in the Lockstep project must list them all.</remarks>
/// <param name="Id">The first part of a finding's id.</param>
/// <param name="Title">The first part of a finding's title.</param>
/// <param name="Harm">Its severity.</param>
/// <param name="Part">The name of the part of the verdict that reports it.</param>
/// <param name="StoredText">Identifies it in <c>results.json</c>; null for the symptom that a part has by default.</param>
internal sealed record Symptom(string Id, string Title, Harm Harm, string Part, string? StoredText = null)
{
    /// <summary>The name of the fact that holds the stored text.</summary>
    public const string Fact = "symptom";

    /// <summary>The name of the fact that the part must begin with; null if any will do.</summary>
    public string? FirstFact { get; init; }

    /// <summary>Whether it is a stall that names its own cause, so that the rule under test is not blamed.</summary>
    public bool NamesCause { get; init; }

    /// <summary>Whether it is a stall that nodes which never reconnect would cause.</summary>
    public bool MayFollowLostConnection { get; init; }

    /// <summary>Creates a symptom whose id and title only name the check that has failed.</summary>
    public static Symptom ForCheck(string part, Harm harm) => new(LoggedError.Slug(part), $"The check '{part}' fails", harm, part);

    public Verdict ToVerdict(string summary) =>
        new(Part, Validity.Invalid, summary) { Facts = StoredText is null ? [] : [new(Fact, StoredText)] };

    public bool IsReportedBy(Verdict part) => part.Checker == Part
        && part.Facts.FirstOrDefault(fact => fact.Key == Fact).Value == StoredText
        && (FirstFact is null || (part.Facts is [var first, ..] && first.Key == FirstFact));
}
