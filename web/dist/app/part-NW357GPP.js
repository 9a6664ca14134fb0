import{e as o,f as r,g as m}from"./part-OQ42GBTV.js";import"./part-IH73QBQY.js";export{r as setNotifications,o as showNotification,m as useNotifications};
