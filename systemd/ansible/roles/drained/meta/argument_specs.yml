argument_specs:
  main:
    short_description: Drains a host, runs your tasks and their handlers, and returns the host
    options:
      muster_tasks:
        type: str
        required: true
        description: File with your tasks, absolute or relative to the playbook.
      muster_host:
        type: str
        description: The host's name in Muster. By default the host of muster_agent_config, or else its host name.
      muster_job:
        type: str
        description: Name under which the drain is held; other jobs wait for the host. By default ansible- and the name of the task file.
      muster_reason:
        type: str
        description: Reason for the journal. By default the name of the play.
      muster_wait:
        type: str
        description: How long the drain and the return each wait for their turn. By default 30m.
      muster_drain_flags:
        type: list
        elements: str
        description: More flags for muster host drain, such as --in-window.
      muster_return_on_failure:
        type: bool
        description: Return the host even if your tasks fail. By default it stays drained.
      muster_parallel:
        type: bool
        description: Accept several hosts in a batch. For the strategy host_pinned, or hosts that share no cluster.
      muster_controller:
        type: str
        description: The host in the inventory that runs the muster command. By default the first of the group muster_controllers.
