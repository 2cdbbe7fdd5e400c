using System.Diagnostics;
using RaftTorture.TestKit;

namespace RaftTorture.Node.Tests;

/// <summary>Waits for a condition, not for a time.</summary>
internal static class Eventually
{
    public static async Task Async(Func<Task<bool>> condition, Func<string> otherwise)
    {
        var since = Stopwatch.StartNew();
        while (!await condition())
        {
            if (since.Elapsed > Hang.Limit)
                Assert.Fail(otherwise());

            // Ever less often, because most conditions ask nodes, which need the processor for what is awaited.
            await Task.Delay(Math.Clamp((int)since.ElapsedMilliseconds / 8, 10, 100));
        }
    }
}
