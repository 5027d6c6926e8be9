% The code of queues.erl as the argument of erl_call -a. After any error it prints nothing, and rabbitmqctl is asked.
erl_eval eval_str ["catch begin
true = rabbit:is_running(),
true = lists:keymember({port}, 6, rabbit_networking:node_listeners(node())),
io:put_chars(rabbit_json:encode(#{result => ok, value => begin
Place = fun(Q) -> case amqqueue:get_type(Q) of
rabbit_classic_queue -> [false, [amqqueue:qnode(Q)], []];
T when T == rabbit_quorum_queue; T == rabbit_stream_queue ->
[true | [lists:sort(Nodes) || Key <- [members, online], {_, Nodes} <- rabbit_amqqueue:info(Q, [Key])]];
_ -> [false, [], []] end end,
Places = maps:from_list([{Place(Q), amqqueue:get_name(Q)} || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q)]),
[maps:from_list([{replicated, R}, {members, M}, {online, O}, {name, element(4, N)}, {vhost, element(2, N)}])
|| {[R, M, O], N} <- maps:to_list(Places)]
end})) end. "]
