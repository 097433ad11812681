# Convenor writes only to /data, so the rest of the container can be read-only.
FROM python:3.15-slim
WORKDIR /source
COPY requirements.txt ./
RUN pip install --no-cache-dir --no-deps --require-hashes --requirement requirements.txt
COPY pyproject.toml README.md LICENSE ./
COPY adapters adapters
COPY bot bot
COPY commands commands
COPY storage storage
COPY docs docs
RUN pip wheel --no-cache-dir --no-deps . && pip install --no-deps convenor-*.whl && rm convenor-*.whl
WORKDIR /data
RUN python -m bot.app.warm_up
RUN useradd --uid 1000 convenor
RUN chown 1000 . && chmod 700 .
USER 1000
VOLUME /data
ENV CONVENOR_WEB_HOST=0.0.0.0 CONVENOR_WEB_PORT=8321 CONVENOR_IMAGE=1
EXPOSE 8321
# Unlike urllib, http.client ignores HTTP_PROXY.
HEALTHCHECK CMD ["python", "-c", "import http.client, os; \
    server = http.client.HTTPConnection('127.0.0.1', int(os.environ['CONVENOR_WEB_PORT'])); \
    server.request('GET', '/healthz'); assert server.getresponse().status == 200"]
ENTRYPOINT ["convenor"]
CMD ["run"]
