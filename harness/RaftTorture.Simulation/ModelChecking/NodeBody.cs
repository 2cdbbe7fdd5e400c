using System.Diagnostics;
using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>The production core with a disk that writes at once, and a clock that moves only when a timer should fire.</summary>
internal sealed class NodeBody
{
    public const int HeartbeatMs = 1;

    /// <summary>Far longer than any number of heartbeats, so that no election timer fires unless the model says so.</summary>
    public const int ElectionTimeoutMs = 1_000_000_000;

    private readonly ReplicaHooks _hooks;
    private readonly DurableStateView _disk;
    private readonly List<Message> _sent = [];
    private readonly List<Entry> _applied = [];
    private readonly List<LogIndex> _answered = [];
    private long _nowMs;

    /// <param name="hooks">Hooks that change the node, such as a mutant.</param>
    public NodeBody(RaftConfig config, ReplicaHooks hooks, Recovered diskState)
    {
        _hooks = hooks;
        _disk = new DurableStateView(config.Id);
        _disk.Flush(new Effect.Persist(diskState.HardState, diskState.Entries));
        Core = new RaftCore(config, hooks.Rules, diskState);
    }

    public RaftCore Core { get; }

    /// <summary>The messages that the last input caused.</summary>
    public IReadOnlyList<Message> Sent => _sent;

    /// <summary>The entries that were applied after the last input.</summary>
    public IReadOnlyList<Entry> Applied => _applied;

    /// <summary>The indexes at which reads were answered after the last input.</summary>
    public IReadOnlyList<LogIndex> Answered => _answered;

    /// <summary>The number of reads that it has been asked for.</summary>
    public int Reads { get; private set; }

    /// <summary>Whether a read is waiting for its answer.</summary>
    public bool IsReading { get; private set; }

    /// <summary>The state with which it would restart.</summary>
    public Recovered DiskState(Configuration founding) => _disk.Recover(founding);

    /// <exception cref="BrokenPromiseException">Its state contradicts the protocol.</exception>
    public void Take(NodeInput input)
    {
        _sent.Clear();
        _applied.Clear();
        _answered.Clear();
        switch (input)
        {
            case NodeInput.ElectionTimeout:
                LetElectionTimeoutPass();
                break;
            case NodeInput.Heartbeat:
                Step(new Input.Tick(_nowMs += HeartbeatMs));
                break;
            case NodeInput.Propose:
                Step(new Input.Propose([new Proposal(0, new[] { (byte)Core.Id.Value })]));
                break;
            case NodeInput.Read:
                Reads++;
                IsReading = true;
                Step(new Input.Read([Core.Id.Value]));
                break;
            case NodeInput.Remove remove:
                Step(new Input.ChangeMembership(0, new MembershipChange.Remove(remove.Member)));
                break;
            case NodeInput.Hear hear:
                Step(new Input.Receive(hear.Message));
                break;
            default:
                throw new UnreachableException($"{input} is not for a core");
        }
    }

    /// <summary>
    /// Advances the clock past the election timeout in several steps. After one long step the core would assume that its process had been
    /// suspended.
    /// </summary>
    private void LetElectionTimeoutPass()
    {
        const int Steps = 4;
        var (role, term) = (Core.Role, Core.Term);
        for (var i = 0; i < Steps && (Core.Role, Core.Term) == (role, term); i++)
            Step(new Input.Tick(_nowMs += ElectionTimeoutMs / 2 + 1));
    }

    private void Step(Input input)
    {
        Input? then = null;
        foreach (var effect in _hooks.Effects(Core.Step(input)))
        {
            if (effect is Effect.Persist { Entries: [.., var last] })
                then = new Input.Persisted(last.Index, last.Term);
            Execute(effect);
        }

        if (then is not null)
            Step(then);
    }

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Effect.Persist persist:
                _disk.Flush(persist);
                break;
            case Effect.Send send:
                _sent.Add(send.Message);
                break;
            case Effect.Apply apply:
                _applied.AddRange(apply.Entries);
                break;
            case Effect.AnswerRead answer:
                _answered.Add(answer.ReadIndex);
                IsReading = false;
                break;
            case Effect.RejectRead:
                IsReading = false;
                break;
        }
    }
}
