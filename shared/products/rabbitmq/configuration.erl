% Loads the configuration with the code that a boot uses, and looks for the enabled plugins and the cookie.
% Prints the missing plugins, the paths that a boot needs, the node's name, and its data folder if that is blank.
% Exits with 1 after a fault, and with 75 if it cannot tell.
End = fun(Status) -> logger_std_h:filesync(errors), io:format("checked~n"), halt(Status) end,
Fail = fun(Status, Format, Values) -> io:format(standard_error, Format ++ "~n", Values), End(Status) end,
logger:remove_handler(default),
logger:add_handler(errors, logger_std_h, #{level => error, config => #{type => standard_error},
  filter_default => stop, filters => [{boot, {fun logger_filters:domain/2, {log, sub, [rabbitmq]}}}],
  formatter => {logger_formatter, #{template => [msg, "\n"]}}}),
try
  % The server's script exports this prefix of all default paths; the tool's does not.
  Home = filename:dirname(filename:dirname(hd(string:split(code:lib_dir(rabbit_common), ".ez/")))),
  os:putenv("RABBITMQ_HOME", Home),
  os:putenv("SYS_PREFIX", os:cmd(". \"$RABBITMQ_HOME/sbin/rabbitmq-defaults\" 2>/dev/null; printf %s \"$SYS_PREFIX\"")),
  Context = rabbit_env:get_context(),
  rabbit_env:context_to_code_path(Context),
  rabbit_prelaunch_conf:setup(Context),

  #{enabled_plugins_file := PluginsFile, plugins_path := PluginsPath} = Context,
  Enabled = case {maps:get(enabled_plugins, Context, undefined), file:consult(PluginsFile)} of
    {all, _} -> [];
    {Named, _} when is_list(Named) -> Named;
    {_, {ok, Terms}} -> lists:flatten(Terms);
    {_, {error, enoent}} -> [];
    {_, {error, Unread}} -> Fail(1, "~ts: ~ts", [PluginsFile, file:format_error(Unread)])
  end,
  Installed = [hd(string:split(filename:basename(Entry, ".ez"), "-")) || Folder <- string:lexemes(PluginsPath, ":"), Entry <- filelib:wildcard("*", Folder)],
  [io:format("missing ~ts~n", [Plugin])
    || Plugin <- Enabled, not lists:member(atom_to_list(Plugin), Installed), code:lib_dir(Plugin) =:= {error, bad_name}],

  Cookies = [filename:absname(".erlang.cookie", filename:absname(Place)) || Place <- [os:getenv("HOME"), filename:basedir(user_config, "erlang")]],
  Cookie = hd(lists:filter(fun filelib:is_file/1, Cookies) ++ Cookies),
  IsGiven = init:get_argument(setcookie) =/= error orelse maps:get(erlang_cookie, Context, undefined) =/= undefined,
  IsGiven orelse case {file:read_file(Cookie), file:read_file_info(Cookie)} of
    {{error, Why}, _} -> Fail(1, "the cookie ~ts cannot be read: ~ts", [Cookie, file:format_error(Why)]);
    {{ok, <<>>}, _} -> Fail(1, "the cookie ~ts is empty", [Cookie]);
    {_, {ok, Info}} -> element(8, Info) band 8#077 =:= 0 orelse Fail(1, "the cookie ~ts must be accessible by its owner only", [Cookie])
  end,

  Get = fun application:get_env/3,
  Tls = lists:append([Get(rabbit, ssl_options, []) || Get(rabbit, ssl_listeners, []) =/= []] ++
    [Get(Plugin, ssl_config, []) || Plugin <- Enabled]),
  LogsToFile = maps:get(main_log_file, Context, "") =/= "-" andalso
    proplists:get_value(file, proplists:get_value(file, Get(rabbit, log, []), [])) =/= false,
  % A release that has mnesia_dir means by data_dir only the default parent of its folders.
  Data = maps:get(mnesia_dir, Context, maps:get(data_dir, Context, "")),
  Stores = [Get(ra, data_dir, maps:get(quorum_queue_dir, Context, "")), Get(ra, wal_data_dir, ""),
    Get(osiris, data_dir, maps:get(stream_queue_dir, Context, ""))],
  Paths = [{writes, Store} || Store <- [Data | Stores], filelib:is_dir(Store)] ++
    [{writes, Get(rabbit, log_root, maps:get(log_base_dir, Context))} || LogsToFile] ++
    [{reads, File} || {Key, File} <- Tls, Key =:= cacertfile orelse Key =:= keyfile] ++
    [{certificates, File} || {certfile, File} <- Tls],
  [io:format("~ts ~ts~n", [Need, Path]) || {Need, Path} <- lists:usort(Paths)],
  io:format("named ~ts~n", [maps:get(nodename, Context)]),
  Used = [Place || Place <- [Data, Get(mnesia, dir, Data), Get(rabbit, data_dir, Data)], filelib:is_file(filename:join(Place, "rabbit_serial"))],
  [io:format("blank ~ts~n", [Data]) || Used =:= []],
  % If this fails, the check runs again next time.
  catch PrintInputs(Context, Home),
  End(0)
catch
  throw:{error, Fault} when Fault =:= failed_to_parse_configuration_file; Fault =:= failed_to_prepare_configuration;
    Fault =:= failed_to_parse_advanced_configuration_file; Fault =:= failed_to_read_advanced_configuration_file -> End(1);
  % Only its shape: the rest may hold settings.
  _:Other -> Fail(75, "the check of the configuration failed: ~W", [Other, 3])
end.
