import{e as o,f as r,g as m}from"./part-XG4EZGOB.js";import"./part-IS74MAH7.js";export{r as setNotifications,o as showNotification,m as useNotifications};
