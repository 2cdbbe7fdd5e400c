using RaftTorture.Replica.Storage;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Simulation.Nodes;

/// <summary>A disk that reports each operation that changes it as a crash point.</summary>
internal sealed class WatchedDisk(IDisk disk, SimulatedNode node, PointWatch points) : DelegatingDisk(disk)
{
    public override IDiskFile Open(string name, long expectedBytes = 0)
    {
        if (List().Contains(name))
            return new WatchedFile(base.Open(name, expectedBytes), name, node, points);
        points.Reach(node, SystemCallKind.Create, name);
        var file = base.Open(name, expectedBytes);
        points.Leave();
        return new WatchedFile(file, name, node, points);
    }

    public override void Rename(string from, string to)
    {
        points.Reach(node, SystemCallKind.Rename, to);
        base.Rename(from, to);
        points.Leave();
    }

    public override void Delete(string name)
    {
        if (!List().Contains(name))
            return;
        points.Reach(node, SystemCallKind.Unlink, name);
        base.Delete(name);
        points.Leave();
    }

    private sealed class WatchedFile(IDiskFile file, string name, SimulatedNode node, PointWatch points) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            points.Reach(node, SystemCallKind.Write, name);
            file.Write(offset, bytes);
            points.Leave();
        }

        public void Truncate(long lengthBytes)
        {
            points.Reach(node, SystemCallKind.Truncate, name);
            file.Truncate(lengthBytes);
            points.Leave();
        }

        public void Flush()
        {
            points.Reach(node, SystemCallKind.Flush, name);
            file.Flush();
            points.Leave();
        }

        public void Dispose() => file.Dispose();
    }
}
