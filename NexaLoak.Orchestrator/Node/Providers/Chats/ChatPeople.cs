using System.Collections.Immutable;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>Reads whom a chat listens to: numbers of accounts, with what each may do.</summary>
internal static class ChatPeople
{
    /// <summary>Reads <c>people</c>, a list of <c>{ "id": 123, "may": "read, operate" }</c>.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static ImmutableDictionary<string, Scopes> Read(SettingsSection section)
    {
        var people = ImmutableDictionary.CreateBuilder<string, Scopes>(StringComparer.Ordinal);
        foreach (SettingsSection person in section.Sections("people"))
        {
            people[person.Account("id")] = ReadScopes(person);
            person.Close();
        }

        return people.ToImmutable();
    }

    private static Scopes ReadScopes(SettingsSection person)
    {
        try
        {
            return ScopeWords.Read(person.Text("may", "read"));
        }
        catch (OperatorException error)
        {
            throw person.Error("may", error.Message);
        }
    }
}
