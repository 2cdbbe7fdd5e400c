namespace RaftTorture.Systems.Described;

/// <summary>Infers the response rules for reads and writes from responses whose effects are known.</summary>
/// <remarks>
/// Responses that differ only in keys, values and numbers form one kind. Each kind gets the first candidate condition that matches no
/// response with a different meaning. If the meaning of a kind is in doubt, its outcome stays unknown.
/// </remarks>
internal static partial class AnswerInference
{
    /// <summary>A wildcard for the parts that vary among the responses of one kind.</summary>
    private const char Gap = '\0';

    private const int MaxPatternLength = 60;

    /// <summary>Whether a response contains a value, in plain text or in Base64.</summary>
    public static bool Contains(HttpOutcome.Answered answer, string value) =>
        answer.Body.Contains(value, StringComparison.Ordinal) || answer.Body.Contains(Base64(value), StringComparison.Ordinal);

    public static (int Status, string Shape) KindOf(Exchange each) => (each.Answer.Status, ShapeOf(each));

    /// <summary>The meaning of each answer. <see cref="Meaning.Info"/> if the experiment does not show it.</summary>
    /// <param name="exchanges">Only reads, or only writes.</param>
    /// <param name="wasDeposed">Whether a leader was deposed while a write was pending. If not, no error counts as a definite failure,
    /// because a deposed leader might return the same error for a write that later commits.</param>
    public static List<(Exchange Exchange, Meaning Meaning)> Classify(
        IReadOnlyList<Exchange> exchanges, IReadOnlyList<NodeEndpoint> all, bool wasDeposed)
    {
        var servers = exchanges.Where(IsServed).Select(each => each.Node).ToHashSet();
        var forwards = exchanges.Where(each => each.Moment == Moment.Calm && each.IsWrite).All(each => each.HadEffect);
        return
        [
            .. from kind in exchanges.GroupBy(each => (each.Answer.Status, Shape: ShapeOf(each), HasValue: IsServed(each) && !each.IsWrite))
               let meaning = kind.First().IsWrite ? MeaningOfWrites([.. kind]) : MeaningOfReads([.. kind])
               from each in kind
               select (each, meaning),
        ];

        Meaning MeaningOfReads(Exchange[] kind) =>
            IsServed(kind[0]) ? Meaning.Ok
            : FindRedirect(kind, all) is not null && !kind.Any(each => each.Value is null && IsBesideServedRead(each)) ? Meaning.Redirect
            : kind.Any(each => each.Value is null && IsBesideServedRead(each)) ? Meaning.Absent
            : Meaning.Info;

        // A node may accept requests in one term and reject them in the next, so the preceding read must have succeeded on the same node.
        bool IsBesideServedRead(Exchange absent) =>
            servers.Contains(absent.Node) && exchanges.TakeWhile(each => !ReferenceEquals(each, absent)).LastOrDefault() is { } before
            && before.Node == absent.Node && IsServed(before);

        // A follower that forwards writes may return the same error after forwarding one, so its errors are not definite failures.
        Meaning MeaningOfWrites(Exchange[] kind) =>
            kind.Any(each => each is { HadEffect: true, Moment: Moment.Calm } && GrpcStatus.IsSuccess(each.Answer.Status)) ? Meaning.Ok
            : kind.Any(each => each.HadEffect) || !wasDeposed || IsAnswerToOpenWrite(kind[0], exchanges) ? Meaning.Info
            : FindRedirect(kind, all) is not null ? Meaning.Redirect
            : kind.Any(each => each.Moment == Moment.Calm) && !kind.Any(each => each.Moment == Moment.NoMajority) ? Meaning.Fail
            : !forwards && kind.All(each => each.Moment == Moment.Leaderless) && LeaderWord().IsMatch(kind[0].Answer.Body) ? Meaning.Fail
            : Meaning.Info;
    }

    /// <summary>
    /// Classifies the responses to deletes or to compare-and-sets, which are tried only on a healthy cluster. A response counts as a
    /// rejection only if it does for writes too. One that follows both a success and a miss proves neither.
    /// </summary>
    /// <returns>The updates, followed by the indeterminate responses to writes under faults, which no rule for them may match.</returns>
    public static List<(Exchange Exchange, Meaning Meaning)> ClassifyUpdates(
        IEnumerable<Exchange> updates, List<(Exchange Exchange, Meaning Meaning)> writes) =>
    [
        .. from kind in updates.GroupBy(KindOf)
           let refusal = writes.Find(write => write.Meaning != Meaning.Ok && KindOf(write.Exchange) == kind.Key)
           let meaning = (kind.Any(each => each.HadEffect), kind.Any(each => each.IsMiss)) switch
           {
               (true, false) when GrpcStatus.IsSuccess(kind.Key.Status) => Meaning.Ok,
               (true, _) => Meaning.Info,
               (false, true) when refusal.Exchange is null => Meaning.Miss,
               _ => refusal.Meaning,
           }
           from each in kind
           select (each, meaning),
        .. writes.Where(write => write is { Meaning: Meaning.Info, Exchange.Moment: not Moment.Calm }),
    ];

    /// <summary>
    /// Whether a deposed leader returned such a response for a pending write, with or without naming its successor. The successor may still
    /// commit that write.
    /// </summary>
    private static bool IsAnswerToOpenWrite(Exchange write, IEnumerable<Exchange> exchanges) =>
        exchanges.Any(open => open.Moment == Moment.Deposed && open.Answer.Status == write.Answer.Status
            && (TextOf(open) == TextOf(write) || write.Answer.Status is >= 300 and < 400));

    /// <returns>The rules, in the order in which they must be listed. A meaning that cannot be distinguished from the others gets no
    /// rule.</returns>
    public static List<ProposedRule> FindRules(List<(Exchange Exchange, Meaning Meaning)> answers, IReadOnlyList<NodeEndpoint> all)
    {
        // A response to writes in a healthy cluster gets a rule even if its outcome is unknown, so that the user sees why.
        var kinds = answers.Where(each => each.Meaning != Meaning.Info || each.Exchange is { IsWrite: true, Moment: Moment.Calm })
            .OrderBy(each => each.Meaning == Meaning.Info).ThenBy(each => each.Meaning == Meaning.Fail).ThenBy(each => each.Meaning)
            .GroupBy(each => (each.Meaning, each.Exchange.Answer.Status, ShapeOf(each.Exchange)), each => each.Exchange).ToList();
        var (rules, open) = (new List<ProposedRule>(), answers.ToList());
        for (var count = -1; count < rules.Count;)
        {
            count = rules.Count;
            foreach (var kind in kinds.Where(kind => open.Exists(each => kind.Contains(each.Exchange))))
            {
                var meaning = kind.Key.Meaning;
                var rule = Candidates(meaning, [.. kind], answers, all).FirstOrDefault(rule => kind.All(rule.Fits)
                    && !open.Exists(other => other.Meaning != meaning && rule.Fits(other.Exchange)));
                if (rule is null)
                    continue;
                rules.Add(rule);
                open.RemoveAll(each => rule.Fits(each.Exchange));
            }
        }

        return rules;
    }

    private static bool IsServed(Exchange each) =>
        each.IsWrite ? each.HadEffect : each.Value is { } value && Contains(each.Answer, value);

    private static IEnumerable<ProposedRule> Candidates(
        Meaning meaning, Exchange[] kind, List<(Exchange Exchange, Meaning Meaning)> answers, IReadOnlyList<NodeEndpoint> all)
    {
        var plain = new ProposedRule(new(kind[0].Answer.Status), meaning);
        var (fields, text, whole) = (ConstantFields(kind), TextOf(kind[0]), WholeOf(kind[0]));
        var messages = fields.Where(field => field.Value.Any(char.IsLetter) && field.Value is not ("true" or "false"));
        IEnumerable<ProposedCondition> specific =
        [
            .. messages.OrderBy(field => !ErrorWord().IsMatch(field.Location)).Select(Has),
            .. FindGrpcFlags(meaning, kind[0].Answer, answers).Select(Has),
            .. from place in PlacesOf(kind[0], text) select plain.When with { Json = place, Matches = text },
            plain.When with { Matches = whole },
        ];
        switch (meaning)
        {
            case Meaning.Ok when !kind[0].IsWrite:
                // Where other answers have this status too, errors may have it that were not seen.
                var isShared = answers.Exists(other => other.Meaning != meaning && other.Exchange.Answer.Status == plain.When.Status);
                return FindValue(kind) is { } value ? [WithValue(plain, value, isShared)] : [];
            case Meaning.Ok:
                var success = fields.Where(field => SuccessWord().IsMatch(field.Value)).Select(Has)
                    .Concat(SuccessWord().IsMatch(kind[0].Answer.Body) ? [plain.When with { Matches = whole }] : []);
                return success.Append(plain.When).Concat(specific).Select(when => plain with { When = when });
            case Meaning.Redirect:
                if (FindRedirect(kind, all) is not { } place)
                    return [];
                var named = plain with { Value = place == "" ? null : place };
                var first = plain.When.Status is >= 300 and < 400 ? plain.When : Locate(plain.When, place);
                return specific.Prepend(first).Where(when => when != plain.When || when.Status is >= 300 and < 400)
                    .Select(when => named with { When = when });
            default:
                var isStatusEnough = meaning == Meaning.Info
                    || (meaning == Meaning.Absent && plain.When.Status is 204 or 404 or GrpcStatus.NotFound);
                return (isStatusEnough ? specific.Prepend(plain.When) : specific).Select(when => plain with { When = when });
        }

        ProposedCondition Has(AnswerField field) => plain.When with { Json = field.Location, Is = field.Value };
    }

    /// <summary>
    /// The flags that a gRPC response sets, such as <c>not_leader</c>. Rejections contain default values too, such as <c>found: false</c>,
    /// so a default identifies an absent key only if no rejection had the status OK.
    /// </summary>
    private static IEnumerable<AnswerField> FindGrpcFlags(
        Meaning meaning, HttpOutcome.Answered answer, List<(Exchange Exchange, Meaning Meaning)> answers)
    {
        var fields = answer.IsGrpc ? AnswerField.AllIn(answer) : [];
        var mayRefuseWithOk = fields.Exists(field => ErrorWord().IsMatch(field.Location))
            || answers.Exists(each => each is { Meaning: not (Meaning.Ok or Meaning.Absent), Exchange.Answer.Status: GrpcStatus.Ok });
        var acceptsDefaults = meaning == Meaning.Absent && !mayRefuseWithOk;
        return fields.Where(field => field.Value is "true" || (acceptsDefaults && field.Value is "false" or "[]"));
    }

    private static ProposedRule WithValue(ProposedRule rule, (string Location, bool IsBase64) value, bool isStatusShared) => rule with
    {
        When = !isStatusShared ? rule.When
            : value.Location == Extraction.Body ? rule.When with { Matches = @"^""?[\w=+/-]+""?\s*$" }
            : Locate(rule.When, value.Location),
        Value = value.Location,
        IsBase64 = value.IsBase64,
    };

    /// <summary>Adds the condition that an answer has something at a location.</summary>
    private static ProposedCondition Locate(ProposedCondition when, string location) =>
        location is ['/', ..] ? when with { Json = location }
        : location is "" or Extraction.Body || location.StartsWith("header ", StringComparison.Ordinal) ? when
        : when with { Matches = location };

    /// <summary>
    /// Finds where responses to reads contain the value. A JSON pointer cannot depend on the key, so a value stored under its key is
    /// located by the text before it.
    /// </summary>
    private static (string Location, bool IsBase64)? FindValue(Exchange[] reads)
    {
        var (first, isBase64) = (reads[0], !reads[0].Answer.Body.Contains(reads[0].Value!, StringComparison.Ordinal));
        var written = isBase64 ? Base64(first.Value!) : first.Value!;
        var before = Mask(first, first.Answer.Body[..first.Answer.Body.IndexOf(written, StringComparison.Ordinal)]).Split(Gap)[^1];
        var end = first.Answer.Body.Contains($"{written}\"", StringComparison.Ordinal) ? "\"" : "";
        var pattern = $@"{Escape(before[Math.Max(0, before.Length - 20)..])}(?<value>[\w=+/-]+){end}";
        var locations = AnswerField.AllIn(first.Answer).Where(field => field.Value == written && !field.Location.Contains(first.Key))
            .Select(field => field.Location).Where(location => location != "").Prepend(Extraction.Body).Append(pattern);
        return locations.FirstOrDefault(IsRight) is { } found ? (found, isBase64) : null;

        bool IsRight(string location) => reads.All(read => Extraction.Parse(location, isBase64).From(read.Answer) == read.Value);
    }

    /// <returns>The location at which each response names a different node; empty for the Location header; null if there is none.</returns>
    private static string? FindRedirect(Exchange[] kind, IReadOnlyList<NodeEndpoint> all)
    {
        if (kind.All(each => IsOther(each, each.Answer.Location?.OriginalString)))
            return "";
        var fields = AnswerField.AllIn(kind[0].Answer)
            .Where(field => !field.Value.All(char.IsAsciiDigit) || LeaderWord().IsMatch(field.Location) || field.Location is "" or "body")
            .OrderBy(field => !LeaderWord().IsMatch(field.Location))
            .Select(field => field.Location == "" ? Extraction.Body : field.Location);
        var headers = kind[0].Answer.Headers?.Select(header => $"header {header.Key}").Where(name => LeaderWord().IsMatch(name)) ?? [];
        return fields.Concat(headers).Append(@"\d+\.\d+\.\d+\.\d+")
            .FirstOrDefault(location => kind.All(each => IsOther(each, Extraction.Parse(location).From(each.Answer))));

        bool IsOther(Exchange each, string? named) => RedirectResolver.NodeOf(named, all) is { } node && node != each.Node;
    }

    /// <summary>The JSON fields that have the same short text in all answers, and nothing in it that varies.</summary>
    private static List<AnswerField> ConstantFields(Exchange[] kind) =>
    [
        .. AnswerField.AllIn(kind[0].Answer).Where(IsScalar)
            .Where(field => field.Value.Length <= MaxPatternLength && HasFixedLocation(kind[0], field)
                && !Mask(kind[0], field.Value).Contains(Gap)),
    ];

    /// <summary>Whether the location of a field is the same in all answers. An index into a list is, unlike a key or a node.</summary>
    private static bool HasFixedLocation(Exchange each, AnswerField field) =>
        !Mask(each, ListIndex().Replace(field.Location, "")).Contains(Gap);

    /// <summary>
    /// The JSON fields in which an answer has a phrase, or one null for a body without fields. A rule must name the field, because other
    /// answers may have the same words elsewhere.
    /// </summary>
    private static IEnumerable<string?> PlacesOf(Exchange each, string? phrase) =>
        phrase is null ? []
        : AnswerField.AllIn(each.Answer).FindAll(IsScalar) is [_, ..] fields
            ? fields.Where(field => HasFixedLocation(each, field) && Regex.IsMatch(field.Value, phrase)).Select(field => field.Location)
        : (IEnumerable<string?>)[null];

    private static bool IsScalar(AnswerField field) => field is { Location: ['/', ..], Value: [not ('{' or '['), ..] };

    /// <summary>The longest phrase of an answer that does not vary; null if it has no word.</summary>
    private static string? TextOf(Exchange each)
    {
        var values = AnswerField.AllIn(each.Answer).FindAll(IsScalar).ConvertAll(field => field.Value);
        var texts = values.Count > 0 || each.Answer.Body.TrimStart() is ['{', ..] ? values : [each.Answer.Body];
        var phrase = texts.SelectMany(text => Phrase().Matches(Mask(each, text))).MaxBy(match => match.Length)?.Value;
        return phrase is null or "true" or "false" ? null : Escape(phrase[..Math.Min(phrase.Length, MaxPatternLength)]);
    }

    /// <summary>A pattern for exactly the answers of this kind.</summary>
    private static string WholeOf(Exchange each) => $@"^{string.Join(@"[^\s"",]*", ShapeOf(each).Split(Gap).Select(Escape))}\s*$";

    private static string ShapeOf(Exchange each) => Mask(each, each.Answer.Body.TrimEnd());

    private static string Mask(Exchange each, string text)
    {
        foreach (var word in new[] { each.Key, each.Value }.OfType<string>())
            text = text.Replace(Base64(word), word, StringComparison.Ordinal);
        return Varying().Replace(text, $"{Gap}");
    }

    private static string Escape(string text) => Regex.Escape(text).Replace(@"\ ", " ", StringComparison.Ordinal);

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Matches words with a digit, which include all keys, values, numbers, node names and addresses.</summary>
    [GeneratedRegex(@"(?<![\w.-])[\w.-]*\d[\w.:-]*")]
    private static partial Regex Varying();

    [GeneratedRegex(@"/\d(?=/|$)")]
    private static partial Regex ListIndex();

    [GeneratedRegex("[A-Za-z][A-Za-z :,'_-]+[A-Za-z]")]
    private static partial Regex Phrase();

    [GeneratedRegex("lead|elect|master|primary", RegexOptions.IgnoreCase)]
    private static partial Regex LeaderWord();

    [GeneratedRegex("err|message|reason", RegexOptions.IgnoreCase)]
    private static partial Regex ErrorWord();

    [GeneratedRegex(@"^\s*(\w+_)?(ok|true|done|success|committed|stored)\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex SuccessWord();
}

/// <summary>A rule as it would be written in a target file.</summary>
/// <param name="Value">The location of the value or of the node; null for the default.</param>
internal sealed record ProposedRule(ProposedCondition When, Meaning Then, string? Value = null, bool IsBase64 = false)
{
    public bool Fits(Exchange exchange) => When.ToCondition().Fits(exchange.Answer);
}
