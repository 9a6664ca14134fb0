mod conversations;
mod hostile;
mod own_keys;
mod sealing;
mod world;
