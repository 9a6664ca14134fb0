import{e as o,f as r,g as m}from"./part-2RRU7QJR.js";import"./part-NE4FCR2K.js";export{r as setNotifications,o as showNotification,m as useNotifications};
