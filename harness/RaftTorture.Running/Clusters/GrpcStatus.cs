namespace RaftTorture.Running.Clusters;

/// <summary>The status codes of gRPC. They can share a field with HTTP statuses, because those begin at 100.</summary>
internal static class GrpcStatus
{
    public const int Ok = 0, DeadlineExceeded = 4, NotFound = 5, Unimplemented = 12, Unavailable = 14;

    /// <summary>The names of the statuses, indexed by code.</summary>
    public static ImmutableArray<string> Names { get; } =
    [
        "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED",
        "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS",
        "UNAUTHENTICATED",
    ];

    public static bool IsDefined(int status) => status >= 0 && status < Names.Length;

    /// <summary>Whether a status leaves the outcome of the request unknown, as HTTP's 5xx do.</summary>
    public static bool IsServerError(int status) =>
        Format(status) is "CANCELLED" or "UNKNOWN" or "DEADLINE_EXCEEDED" or "INTERNAL" or "UNAVAILABLE" or "DATA_LOSS";

    /// <summary>Whether a status of either protocol means success.</summary>
    public static bool IsSuccess(int status) => status is Ok or (>= 100 and < 300);

    /// <summary>The name of a gRPC status, or the number of any other.</summary>
    public static string Format(int status) => IsDefined(status) ? Names[status] : $"{status}";
}
