"""The queries that serve polls to pages and to the API."""

from __future__ import annotations

from bot.domain.schemas import Filters
from bot.framework.resources import Mutation, Query
from commands.polls import commands
from commands.polls.resources import chosen_time, detail, lists, results, votes
from commands.polls.resources.vote_request import VoteRequest
from commands.polls.schemas import PollFilters

RESOURCES = (
    Query("polls", commands.ListPolls, lists.list_polls, PollFilters),
    Query("polls/open", commands.ListPolls, lists.list_open_polls),
    Query("polls/times", commands.ListPolls, chosen_time.list_chosen_times),
    Query("polls/summary", commands.ListPolls, lists.count_polls),
    Query("polls/{poll}", commands.ShowPoll, detail.get_poll),
    Query("polls/{poll}/summary", commands.ShowPoll, lists.get_poll_summary),
    Query("polls/{poll}/votes", commands.ShowPoll, votes.list_votes, Filters),
    Query("polls/{poll}/availability", commands.ShowPoll, results.get_availability),
    Query("polls/{poll}/count", commands.ShowPoll, results.get_count),
    Mutation("polls", commands.OpenPoll, returns="polls/{poll}", summary="Open a poll"),
    Mutation("polls/{poll}/votes", commands.CastVote, returns="polls/{poll}", body=VoteRequest),
    Mutation("polls/{poll}/series", commands.EditPollSeries, returns="polls/{poll}"),
    Mutation("polls/{poll}/close", commands.ClosePoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/extend", commands.ExtendPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/options", commands.AddPollOption, returns="polls/{poll}"),
    Mutation("polls/{poll}/options/remove", commands.RemovePollOption, returns="polls/{poll}"),
    Mutation("polls/{poll}/options/hide", commands.HidePollOption, returns="polls/{poll}"),
    Mutation("polls/{poll}/cancel", commands.CancelPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/choose", commands.ChoosePollTime, returns="polls/{poll}"),
    Mutation("polls/{poll}/edit", commands.EditPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/reassign", commands.ReassignPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/recuse", commands.RecuseFromPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/remind", commands.RemindVoters, returns="polls/{poll}"),
    Mutation("polls/{poll}/reopen", commands.ReopenPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/reschedule", commands.ReschedulePoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/start", commands.StartPoll, returns="polls/{poll}"),
    Mutation("polls/{poll}/tiebreak", commands.BreakTie, returns="polls/{poll}"),
    Mutation("calls", commands.OpenConsensusOrPublicCall, returns="polls/{poll}"),
)
