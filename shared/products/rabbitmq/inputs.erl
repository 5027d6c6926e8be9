% Precedes configuration.erl. It records the files that the check opens or seeks, and PrintInputs states them to the agent.
% Code is not traced, since each module is sought in many folders: the loaded files and those folders stand for it.
Recorder = spawn(timer, sleep, [infinity]),
Tracing = (catch begin
  [erlang:trace_pattern({prim_file, Call, '_'}, true, [])
    || Call <- [open, read_file, list_dir, list_dir_all, read_file_info, read_link_info]],
  [erlang:trace_pattern({erl_prim_loader, Call, 1}, true, []) || Call <- [get_file, read_file, list_dir, read_file_info]],
  erlang:trace(processes, true, [call, {tracer, Recorder}]),
  [erlang:trace(whereis(Loader), false, [call]) || Loader <- [code_server, erl_prim_loader]],
  on
end),
PrintInputs = fun(Boot, Release) ->
  on = Tracing,
  erlang:trace(processes, false, [call]),
  Delivered = erlang:trace_delivered(all),
  receive {trace_delivered, all, Delivered} -> ok end,
  {messages, Traced} = process_info(Recorder, messages),

  % The inputs are not known with a long name, which the resolver gives, with shell code among the variables, or with a site's own wrapper.
  #{nodename_type := shortnames, conf_env_file := VariablesFile, plugins_path := PluginFolders} = Boot,
  Variables = case file:read_file(VariablesFile) of {ok, Text} -> Text; {error, enoent} -> <<>> end,
  Plain = "^\\s*(#.*|(export )?\\w+=([-\\w@%+=:,./]*|\"[^\"$`\\\\]*\"|'[^']*'))?\\s*$",
  [{match, _} = re:run(Line, Plain) || Line <- string:split(Variables, "\n", all)],
  error = init:get_argument(config),
  Tool = os:getenv("CHECK_TOOL"),
  true = Tool =:= "/usr/sbin/rabbitmqctl" orelse file:read_file(Tool) =:= file:read_file(Release ++ "/sbin/rabbitmqctl"),
  Erts = os:getenv("BINDIR"),
  Starters = [Folder ++ "/erl" || Folder <- string:lexemes(os:getenv("CHECK_PATH") ++ ":" ++ os:getenv("PATH"), ":")],
  [] = lists:usort([file:read_file(Starter) || Starter <- Starters]) --
    [{error, enoent}, file:read_file(code:root_dir() ++ "/bin/erl"), file:read_file(Erts ++ "/erl")],

  Roots = [code:root_dir(), Release | string:lexemes(PluginFolders, ":")],
  Classify = fun(Call, Name) ->
    case lists:any(fun(Root) -> lists:prefix(Root ++ "/", Name) end, Roots) of
      true -> {installed, Name};
      _ when Call =:= read_file_info; Call =:= read_link_info -> {present, Name};
      _ -> {settings, Name}
    end
  end,
  Sought = lists:usort([{Call, Name} || {trace, _, call, {_, Call, [Name | _]}} <- Traced]),
  Opened = [Classify(Call, Name) || {Call, Given} <- Sought, Name <- [filename:absname(unicode:characters_to_list(Given))], not lists:suffix(".beam", Name)],
  Code = [Tool, "/usr/lib/rabbitmq/bin/rabbitmqctl", Erts ++ "/erlexec" | Starters] ++ (code:get_path() -- ["."]) ++
    filelib:wildcard(Release ++ "/sbin/*") ++ filelib:wildcard(code:root_dir() ++ "/bin/*.boot") ++
    [Beam || {_, Beam} <- code:all_loaded(), is_list(Beam), Beam =/= ""],
  Inputs = [{programs, Erts ++ "/beam.smp"}, {settings, filename:absname(VariablesFile)} | Opened] ++ [{installed, Name} || Name <- Code],
  % An archive stands for the files in it.
  Lines = unicode:characters_to_binary([["muster-input ", atom_to_list(Kind), " ", Name, "\n"] || {Kind, Name} <- Inputs]),
  nomatch = re:run(Lines, "[^ -~\n]"),
  io:put_chars(re:replace(Lines, "\\.ez/.*", ".ez", [global]))
end,
