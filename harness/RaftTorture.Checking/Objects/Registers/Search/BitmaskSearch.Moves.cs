using System.Numerics;

namespace RaftTorture.Checking.Objects.Registers.Search;

/// <content>Generates and ranks the moves of the search.</content>
internal sealed partial class BitmaskSearch
{
    /// <summary>Adds the current configuration with its moves, most promising last.</summary>
    private void Push()
    {
        var open = _masks.Open[_due] & ~_placed;
        var reads = _masks.OpenReads[_due] & open;
        var unknown = _masks.Unknown[.._masks.OpenUnknown[_due]];
        var mostMoves = 1 + BitOperations.PopCount(open & ~reads) + unknown.Length;
        if (!TryMakeRoom(ref _frames, _frameCount + 1, BytesPerFrame) || !TryMakeRoom(ref _moves, _moveCount + mostMoves, BytesPerMove))
            return;
        _frames[_frameCount++] = new Frame(_due, _state, _placed, _mayHide, _used, _placedCount, _moveCount);
        var firstMove = _moveCount;
        if ((_mayHide & 1) != 0)
            Insert(firstMove, HidesDue, Hide);
        for (var left = open & ~reads; left != 0; left &= left - 1)
        {
            var place = BitOperations.TrailingZeroCount(left);
            var operation = _operation[_due + place];
            if (!IsLegal(operation, _state))
                continue;
            var next = _writes[operation];
            var worth = Worth(reads, next) + (place == 0 ? AnswersDue : 0);
            if (worth > 0 || _columns.IsCas(operation) || IsExpected(open, next))
                Insert(firstMove, worth, place);
        }

        for (var number = 0; number < unknown.Length; number++)
        {
            var operation = unknown[number];
            if (!IsAvailable(number) || !IsLegal(operation, _state))
                continue;
            var next = _writes[operation];
            var worth = Worth(reads, next);
            if (worth > 0 || IsExpected(open, next))
                Insert(firstMove, worth + (IsUsed(number) ? SpendsUnknownAgain : SpendsUnknown), ~number);
        }
    }

    private bool TryMakeRoom<T>(ref T[] array, int count, int bytesEach)
    {
        if (count <= array.Length)
            return true;
        if (!_budget.TryTake(2L * count * bytesEach))
            return false;
        _budget.Deadline.Grow(ref array, 2 * count);
        return true;
    }

    /// <summary>Unknown operations with the same effect are used in order. A relaxed search may use the first of them again.</summary>
    private bool IsAvailable(int unknown)
    {
        var twin = _masks.Twin[unknown];
        if (twin < 0)
            return _isRelaxed || !IsUsed(unknown);
        return IsUsed(twin) && !IsUsed(unknown);
    }

    private bool IsUsed(int unknown) => (_used >> unknown & 1) != 0;

    /// <summary>Rates a write by the open reads that its value satisfies. The due operation counts most.</summary>
    private int Worth(ulong reads, int next)
    {
        var worth = 0;
        for (; reads != 0; reads &= reads - 1)
        {
            var place = BitOperations.TrailingZeroCount(reads);
            if (IsLegal(_operation[_due + place], next))
                worth += place == 0 ? AnswersDue : AnswersOne;
        }

        return worth;
    }

    /// <summary>Whether the value that the due operation needs is there, or can be written before it returns.</summary>
    private bool CanReturn()
    {
        var needed = _requires[_operation[_due]];
        if (needed == RegisterOperation.Anything || needed == _state || IsOpen(_masks.UnknownWriters(needed)))
            return true;
        for (var writers = _masks.Open[_due] & ~_placed & ~_masks.OpenReads[_due]; writers != 0; writers &= writers - 1)
        {
            if (_writes[_operation[_due + BitOperations.TrailingZeroCount(writers)]] == needed)
                return true;
        }

        return false;
    }

    /// <summary>Whether some of these unknown operations can be placed.</summary>
    private bool IsOpen(ulong unknown)
    {
        if (!_isRelaxed)
            unknown &= ~_used;
        return unknown != 0 && BitOperations.TrailingZeroCount(unknown) < _masks.OpenUnknown[_due];
    }

    /// <summary>Whether an open cas expects the value.</summary>
    private bool IsExpected(ulong open, int next)
    {
        for (var cas = open & ~_masks.OpenReads[_due] & ~_masks.OpenWrites[_due]; cas != 0; cas &= cas - 1)
        {
            if (_requires[_operation[_due + BitOperations.TrailingZeroCount(cas)]] == next)
                return true;
        }

        return IsOpen(_masks.UnknownCas(next));
    }

    private void Insert(int firstMove, int worth, int move)
    {
        var at = _moveCount++;
        for (; at > firstMove && _moves[at - 1].Worth >= worth; at--)
            _moves[at] = _moves[at - 1];
        _moves[at] = (worth, move);
    }

    /// <summary>Makes the next untried move, of the latest configuration that has one.</summary>
    private bool TryMove()
    {
        while (_frameCount > 0)
        {
            var frame = _frames[_frameCount - 1];
            (_due, _state, _placedCount) = (frame.Due, frame.State, frame.PlacedCount);
            (_placed, _mayHide, _used) = (frame.Placed, frame.MayHide, frame.Used);
            if (_moveCount > frame.FirstMove)
            {
                Make(_moves[--_moveCount].Move);
                return true;
            }

            _frameCount--;
            if (!_isRelaxed)
                Known.TryAdd(Configuration());
        }

        return false;
    }

    private void Make(int move)
    {
        if (move == Hide)
        {
            _placed |= 1;
            Record(~_operation[_due]);
            return;
        }

        var isUnknown = move < 0;
        var operation = isUnknown ? _masks.Unknown[~move] : _operation[_due + move];
        if (isUnknown && IsUsed(~move))
            _placedCount = TooMany;
        Record(operation);
        if (isUnknown)
            _used |= 1UL << ~move;
        else
            _placed |= 1UL << move;
        _state = _writes[operation];
        if (_columns.IsBlindWrite(operation))
            _mayHide = _masks.OpenWrites[_due] & ~_placed;
    }
}
