using System.Globalization;

namespace RaftTorture.Replica.Storage;

/// <summary>
/// The files in a node's data directory. Integers are little-endian, lengths are in bytes, and checksums are CRC-32C.
/// "with" continues a checksum with further numbers of 8 bytes.
/// <code>
/// log-SEGMENT            header · batch*            SEGMENT: 16 hex digits, from 1, no gaps
///   header               "RTLG" · version (4) · segment (8) · incarnation (8) · length of the previous segment (8) · checksum (4) of all that
///   batch                "RTB\n" · length (4) · checksum (4) of each record's first 8 bytes, with segment, offset and length · record*
///   record               length (4) · checksum (4) of the body · body
///     1 hard state       term (8) · voted for (4; 0 for nobody)
///     2 entry            index (8) · term (8) · kind (1) · payload length (4) · payload
///     3 log start        index (8) · term (8): the log is empty and continues after this
///     4 disk binding     node (4) · joined at (8) · incarnation (8): the disk of that membership
///     5 founding         length (4) · configuration: the initial one of this directory
///     6 checkpoint       index (8) · term (8): the end of the log at this point
///
/// durable                segment (8) · offset (8) · that batch's checksum (4) · incarnation (8) · checksum (4) of all that
///
/// snapshot-INDEX-TERM    header · block* · trailer  INDEX, TERM: 16 hex digits
///   header               "RTSN" · version (4) · index (8) · term (8) · configuration length (4) · configuration · checksum (4) of all that
///   block                length (4; not 0) · checksum (4) of the bytes, with offset · bytes
///   trailer              0 (4) · blocks (4) · checksum (4) of the header's checksum, with each block's first 8 bytes, with blocks
///
/// *.part                 unfinished; deleted at the next start
/// lock                   held by the running process
/// </code>
/// An entry replaces everything in the log from its index on. A hard state or a disk binding replaces the previous one.
/// </summary>
/// <remarks>
/// <para>
/// Each flush makes one batch durable, and the next batch is written only after that flush has returned. A power cut can therefore damage only
/// the last batch of the last segment. A damaged batch before a valid batch or another segment is corruption. A damaged batch at the very end
/// may be either. The file <c>durable</c> decides, which is written (not flushed) after each flush: a batch that it names was durable. After a
/// process crash it is exact. After a power cut it may be outdated, but never ahead.
/// </para>
/// <para>
/// Each record has its own checksum, because a CRC detects more errors in small amounts of data. The batch's checksum covers those checksums,
/// so that no byte is summed twice. It also covers the batch's position, which detects batches that were written elsewhere.
/// </para>
/// <para>
/// The first batch of a segment repeats everything from earlier segments except entries: checkpoint, hard state, initial configuration and disk
/// bindings. Whole segments can therefore be deleted, oldest first, once a snapshot covers their entries.
/// </para>
/// <para>The layout of the log header and the first 8 bytes of a snapshot stay the same in all later versions.</para>
/// </remarks>
internal static class StorageFormat
{
    public const uint LogVersion = 2;
    public const uint SnapshotVersion = 1;

    public const string MarkName = "durable";
    public const string PartSuffix = ".part";
    public const string DraftName = "snapshot-draft" + PartSuffix;
    public const string ReceivedName = "snapshot-received" + PartSuffix;

    /// <summary>The single log file of version 1, which was never released.</summary>
    public const string Version1Log = "log";

    private const string SegmentPrefix = "log-";
    private const string SnapshotPrefix = "snapshot-";
    private const int Digits = 16;

    public static ReadOnlySpan<byte> LogMagic => "RTLG"u8;

    public static ReadOnlySpan<byte> BatchMarker => "RTB\n"u8;

    public static ReadOnlySpan<byte> SnapshotMagic => "RTSN"u8;

    public static string SegmentName(long segment) => $"{SegmentPrefix}{segment:x16}";

    public static string SnapshotName(LogPosition position) => $"{SnapshotPrefix}{position.Index.Value:x16}-{position.Term.Value:x16}";

    /// <summary>The segment number in a file name; null for other files.</summary>
    public static long? SegmentOf(string name) => name.StartsWith(SegmentPrefix, StringComparison.Ordinal) ? Hex(name.AsSpan(SegmentPrefix.Length)) : null;

    /// <summary>The position in a snapshot's file name; null for other files.</summary>
    public static LogPosition? SnapshotOf(string name)
    {
        if (!name.StartsWith(SnapshotPrefix, StringComparison.Ordinal) || name.Length != SnapshotPrefix.Length + Digits + 1 + Digits)
            return null;
        var index = Hex(name.AsSpan(SnapshotPrefix.Length, Digits));
        var term = Hex(name.AsSpan(SnapshotPrefix.Length + Digits + 1));
        return index is { } i && term is { } t ? new LogPosition(new LogIndex(i), new Term(t)) : null;
    }

    private static long? Hex(ReadOnlySpan<char> digits) =>
        digits.Length == Digits && long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) && number >= 0
            ? number
            : null;
}
