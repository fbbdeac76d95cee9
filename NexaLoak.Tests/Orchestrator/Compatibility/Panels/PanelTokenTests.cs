using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>The addresses that Marzban gave to its users.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PanelTokenTests
{
    private const string Key = "5a1d3f";
    private const long SignedSince = 1_700_000_000;

    private static readonly FleetUsers Users = FleetUsers.None with
    {
        Users = FleetUsers.None.Users.Add("anna", new FleetUser { Name = "anna", Number = 1, Id = Guid.Empty.ToString(), PanelToken = $"*{SignedSince}" })
            .Add("bob", new FleetUser { Name = "bob", Number = 2, Id = "", PanelToken = "abc" }),
    };

    [TestCase("anna", 0, true)]
    [TestCase("Anna", 5, true)]
    [TestCase("anna", -1, false)]
    [TestCase("bob", 0, false)]
    [TestCase("nobody", 0, false)]
    public void A_signed_one_leads_to_its_user_unless_it_was_revoked(string name, int age, bool isFound)
    {
        string text = Encode($"{name},{SignedSince + age}");
        string brief = text + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text + Key)))[..10];
        string signed = $"{Encode("""{"alg":"HS256","typ":"JWT"}""")}.{Encode($$"""{"sub":"{{name}}","access":"subscription","iat":{{SignedSince + age}}}""")}";
        string jwt = $"{signed}.{Base64Url.EncodeToString(HMACSHA256.HashData(Encoding.UTF8.GetBytes(Key), Encoding.ASCII.GetBytes(signed)))}";

        foreach (string token in (string[])[brief, jwt])
        {
            Assert.That(PanelTokens.Find(Users, token, _ => Key, 0)?.Name, Is.EqualTo(isFound ? "anna" : null), token);
            Assert.That(PanelTokens.Find(Users, token, _ => "another key", 0), Is.Null);
            Assert.That(PanelTokens.Find(Users, $"x{token[1..]}", _ => Key, 0), Is.Null);
        }
    }

    [TestCase("favicon.ico")]
    [TestCase("a-long-name-of-a-page.html?x")]
    [TestCase("eyJhbGciOiJIUzI1NiJ9.e30.x")]
    [TestCase("AAAAAAAAAAAAAAAAAAAA")]
    public void Anything_else_leads_nowhere(string token) => Assert.That(PanelTokens.Find(Users, token, _ => Key, 0), Is.Null);

    private static string Encode(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
}
