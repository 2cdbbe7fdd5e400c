using NUnit.Framework.Constraints;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;

namespace RaftTorture.NUnit;

/// <summary>NUnit's <c>Is</c> with additional constraints. <c>using Is = RaftTorture.NUnit.Is;</c> replaces it.</summary>
public abstract class Is : global::NUnit.Framework.Is
{
    /// <summary>Tests that a verdict, such as that of a run, is valid.</summary>
    public static ValidConstraint Valid => new();

    /// <summary>Tests that a history is linearizable: some order of its operations explains all results, and each takes effect between its start and its end.</summary>
    /// <param name="model">The kind of object: one of <see cref="ModelCatalog.Names"/>.</param>
    /// <param name="initial">The initial value of each object, see <see cref="ValueOf.Any"/>. Without it the model decides; most objects are then empty.</param>
    /// <exception cref="ArgumentException">There is no such model (the message lists all), or it cannot have this initial value.</exception>
    public static LinearizableConstraint Linearizable(string model, object? initial = null) =>
        new(ModelCatalog.Create(model, Given(initial)), model) { Prepare = history => ModelInput.For(model, history, Given(initial)) };

    /// <summary>Tests a history against your own model.</summary>
    /// <typeparam name="TModel">The behaviour of the object: a readonly struct.</typeparam>
    /// <typeparam name="TState">Its state: immutable, and equal if and only if it behaves the same.</typeparam>
    /// <param name="initial">The initial value of each object, which the model converts to a state.</param>
    public static LinearizableConstraint Linearizable<TModel, TState>(object? initial = null)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState> =>
        Linearizable(new ModelChecker<TModel, TState>(Given(initial)));

    /// <summary>Tests a history with any checker.</summary>
    /// <param name="checker">Decides whether the history is linearizable.</param>
    public static LinearizableConstraint Linearizable(IChecker checker) => new(checker, checker.Name);

    private static Checking.Histories.Value? Given(object? initial) => initial is null ? null : ValueOf.Any(initial);
}

/// <summary>Allows the constraint after NUnit's operators, as in <c>Is.Not.Linearizable("register")</c>.</summary>
public static class LinearizableExpression
{
    /// <inheritdoc cref="Is.Linearizable(string, object)"/>
    public static LinearizableConstraint Linearizable(this ConstraintExpression expression, string model, object? initial = null) =>
        Append(expression, Is.Linearizable(model, initial));

    /// <inheritdoc cref="Is.Linearizable{TModel, TState}(object)"/>
    public static LinearizableConstraint Linearizable<TModel, TState>(this ConstraintExpression expression, object? initial = null)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState> =>
        Append(expression, Is.Linearizable<TModel, TState>(initial));

    private static LinearizableConstraint Append(ConstraintExpression expression, LinearizableConstraint constraint)
    {
        constraint.FollowsOperator = true;
        expression.Append(constraint);
        return constraint;
    }
}
