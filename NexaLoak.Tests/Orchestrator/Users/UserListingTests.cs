using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Filters, orders and pages of the user list.</summary>
[Parallelizable]
public sealed class UserListingTests
{
    private const long Now = Start + (10 * Day);
    private const string BenId = "abcdef12-0000-4000-8000-000000000002";

    private readonly CountingFleet _fleet = new();

    [OneTimeSetUp]
    public void AddUsers()
    {
        var ben = new UserRecord
        {
            Name = "ben",
            Id = BenId,
            ExpiresUnixMs = Now + Day,
            Groups = "a,vip",
            Note = "دوست علي",
        };
        var carl = new UserRecord
        {
            Name = "c:1",
            Id = Guid.NewGuid().ToString(),
            ExpiresUnixMs = Now - Day,
            TrojanPassword = "p@ss",
        };
        _fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { ben, carl } } });
        _fleet.Pass(3, Now - (2 * Day));
        _fleet.Pass(7, Now);
    }

    [TestCase("name", "anna ben c:1")]
    [TestCase("expires", "c:1 ben anna")]
    [TestCase("usage", "ben c:1 anna")]
    [TestCase("lastSeen", "ben c:1 anna")]
    public void Cursors_and_offsets_give_each_user_once(string sort, string order)
    {
        foreach (bool descending in (bool[])[false, true])
        {
            var request = new ListUsersRequest(Limit: 1) { Sort = sort, Descending = descending };
            string? cursor = null;
            for (int offset = 0; offset < 3; offset++)
            {
                Page<UserResponse> page = Read(request with { Cursor = cursor });
                string expected = order.Split(' ')[descending ? 2 - offset : offset];
                Assert.That((page.Items.Single().Name, page.Total), Is.EqualTo((expected, 3)));
                Assert.That(Names(request with { Offset = offset }), Is.EqualTo(expected));
                cursor = page.NextCursor;
            }

            Assert.That(cursor, Is.Null);
        }
    }

    [Test]
    public void The_pages_of_a_long_list_make_up_the_whole_list([Values("name", "expires")] string sort, [Values] bool descending)
    {
        var random = new Random(1);
        IEnumerable<UserRecord> users = Enumerable
            .Range(0, 200)
            .Select(_ => new UserRecord
            {
                Name = $"user{random.Next()}",
                Id = Guid.NewGuid().ToString(),
                ExpiresUnixMs = Now + (random.Next(1, 9) * Day),
            });
        _fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { users } } });
        var request = new ListUsersRequest(Limit: 1_000) { Sort = sort, Descending = descending };
        string[] whole = Names(request).Split(' ');
        Assert.That(whole, Has.Length.EqualTo(203));

        string? cursor = null;
        for (int offset = 0; offset < whole.Length; offset += 7)
        {
            Page<UserResponse> page = Read(request with { Limit = 7, Cursor = cursor });
            Assert.That(page.Items.Select(user => user.Name), Is.EqualTo(whole[offset..(offset + 7)]));
            Assert.That(Names(request with { Limit = 7, Offset = offset }).Split(' '), Is.EqualTo(whole[offset..(offset + 7)]));
            cursor = page.NextCursor;
        }

        Assert.That(cursor, Is.Null);
    }

    [TestCase(" ANN ", "anna")]
    [TestCase("علی", "ben")]
    [TestCase("ABCDEF12", "ben")]
    [TestCase($"vless://{BenId}@example.com:443#anna", "ben")]
    [TestCase("trojan://p%40ss@example.com:443", "c:1")]
    [TestCase("https://example.com/", "")]
    public void Search(string text, string found) => Assert.That(Names(new(Search: text)), Is.EqualTo(found));

    [Test]
    public void Filters()
    {
        Assert.That(Names(new() { Online = true }), Is.EqualTo("anna"));
        Assert.That(Names(new() { ExpiringDays = 2 }), Is.EqualTo("ben"));
        Assert.That(Names(new() { InactiveDays = 9 }), Is.EqualTo("ben c:1"));
        Assert.That(Names(new() { InactiveDays = 11 }), Is.Empty);
        Assert.That(Names(new("active", "VIP")), Is.EqualTo("ben"));
    }

    [Test]
    public void Daily_usage_ends_today() =>
        Assert.That(
            string.Join(' ', UserQueries.Usage("Anna", _fleet.State, Now + Day).Days.Select(day => day.Bytes)),
            Does.EndWith(" 0 3 0 7 0")
        );

    private string Names(ListUsersRequest request) => string.Join(' ', Read(request).Items.Select(user => user.Name));

    private Page<UserResponse> Read(ListUsersRequest request) =>
        UserPages.Read(request, new UserFilter(request, _fleet.State, Now, _ => null), _fleet.State, Now, isPaged: true);
}
