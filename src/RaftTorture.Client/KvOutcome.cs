using RaftTorture.Kv;

namespace RaftTorture.Client;

/// <summary>The outcome of a command, as far as the client can know.</summary>
public closed record KvOutcome
{
    /// <summary>
    /// The command was applied exactly once, regardless of the number of attempts. The result is <see cref="KvResult.Done"/>,
    /// <see cref="KvResult.CasMiss"/>, <see cref="KvResult.TxnDone"/>, <see cref="KvResult.NotANumber"/> or <see cref="KvResult.TooLong"/>.
    /// </summary>
    public sealed record Done(KvResult Result) : KvOutcome;

    /// <summary>The command was not applied and never will be. A get fails whenever it receives no value.</summary>
    public sealed record Failed(string Reason) : KvOutcome;

    /// <summary>The command may have been applied, may be applied later, or never will be.</summary>
    public sealed record Unknown(string Reason) : KvOutcome;
}
