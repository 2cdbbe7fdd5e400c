using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Systems.Described;

/// <summary>Omits secrets from the results of operations, before the history records them.</summary>
internal sealed class ResponseSecrets
{
    private volatile bool _hasWrittenSecret;

    /// <summary>Called before an operation is sent. If it writes what looks like a secret, the checker needs all values whole.</summary>
    public void NoteSent(Operation operation)
    {
        if (!_hasWrittenSecret && OmitFrom(operation.Value) != operation.Value)
            _hasWrittenSecret = true;
    }

    /// <summary>Omits the secrets from an error, and from a value that was read although no client has written such a one.</summary>
    public Completion OmitFrom(Operation operation, Completion completion)
    {
        return completion switch
        {
            Completion.Ok ok when operation.F is Functions.Read or Functions.Txn => new Completion.Ok(Read(ok.Value)),
            Completion.Fail fail => new Completion.Fail(
                Secrets.Known.OmitFrom(fail.Error), fail.Observed is null ? null : Read(fail.Observed)),
            Completion.Unknown unknown => unknown with { Error = Secrets.Known.OmitFrom(unknown.Error) },
            _ => completion,
        };

        Value Read(Value value) => _hasWrittenSecret ? value : OmitFrom(value);
    }

    private static Value OmitFrom(Value value) => value switch
    {
        Value.Text text => new Value.Text(Secrets.Known.OmitFrom(text.Content)),
        Value.Items items => new Value.Items([.. items.Content.Select(OmitFrom)]),
        _ => value,
    };
}
