using RaftTorture.Checking.Core;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Sends texts, and expects each back.</summary>
internal static class EchoWorkload
{
    public const string Name = "echo";

    public static Workload Create(ITestData data) =>
        new(Name, new Always<Operation>(context => new Operation(Functions.Echo, Operation.NoKey, Value.Of($"{data.Value(context.Serial)}"))), new Checker());

    private sealed class Checker() : MaelstromChecker(EchoWorkload.Name, Functions.Echo)
    {
        protected override bool HasKeys => true;

        protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
        {
            Call[] echoes = [.. calls.Where(call => call.IsOk)];
            if (echoes.Length == 0)
                return Unknown("no request was answered");
            return Array.Find(echoes, echo => Echoed(echo) != echo.Argument) is { } wrong
                ? Invalid($"process {wrong.Process} sent {wrong.Argument} and got {Echoed(wrong)}", wrong)
                : Valid($"all {echoes.Length:N0} replies repeat the request");
        }

        /// <summary>Maelstrom records the whole body of the reply, a map with the field <c>echo</c>.</summary>
        private static Value Echoed(Call echo) => IsImported(echo) && echo.Result != echo.Argument && echo.Result is Value.Items body
            ? body.Content.Select(EchoField).FirstOrDefault(field => field is not null) ?? body
            : echo.Result;

        private static Value? EchoField(Value field) =>
            field is Value.Items { Content: [Value.Text { Content: ":echo" or "echo" }, var value] } ? value : null;
    }
}
